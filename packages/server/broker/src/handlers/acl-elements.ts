/**
 * Rejects ACL requests in which a field, such as the resource type or the operation, is UNKNOWN.
 * Source: DescribeAclsRequest, CreateAclsRequest, DeleteAclsRequest.
 */
import { ApiError, ErrorCode } from '@skarab/protocol';

const UNKNOWN = 0;

/**
 * Call this function while decoding a request, so that the error closes the connection, as in JVM Kafka.
 *
 * @throws ApiError INVALID_REQUEST if a type or an operation is UNKNOWN.
 */
export function rejectUnknownElements(...elements: readonly number[]): void {
  if (elements.includes(UNKNOWN))
    throw new ApiError(ErrorCode.INVALID_REQUEST, 'The request contains UNKNOWN elements');
}
