/**
 * DescribeUserScramCredentials (50), version 0: returns the SCRAM mechanisms and iterations of users, never their keys
 * (KIP-554).
 */
import { describeScramCredentials } from '@skarab/metadata';
import {
  ApiError,
  defaultErrorMessage,
  describeUserScramCredentialsApi,
  ErrorCode,
  newDescribeUserScramCredentialsResponse,
  newDescribeUserScramCredentialsResult,
} from '@skarab/protocol';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import type { MetadataCache } from '../metadata/metadata-cache.ts';

export function describeUserScramCredentialsHandler(
  metadata: Pick<MetadataCache, 'image'>,
): HandlerOf<typeof describeUserScramCredentialsApi> {
  return {
    api: describeUserScramCredentialsApi,
    handle: (context, request) => {
      if (!context.isAuthorizedForCluster('DESCRIBE')) throw new ApiError(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
      return describeScramCredentials(metadata.image.scram, request);
    },
    failure: (request, errorCode) => {
      const error = { errorCode, errorMessage: defaultErrorMessage(errorCode) };
      const results = (request.users ?? []).map(() => newDescribeUserScramCredentialsResult(error));
      return newDescribeUserScramCredentialsResponse({ ...error, results });
    },
  };
}
