/**
 * Turns storage failures into the error code of one partition, so that other partitions of the same request are
 * unaffected.
 */
import { StorageError } from '@skarab/base';
import { ErrorCode } from '@skarab/protocol';

/** Returns the result of `access`, or KAFKA_STORAGE_ERROR if it throws a StorageError. */
export function orStorageError<Result>(access: () => Result): Result | typeof ErrorCode.KAFKA_STORAGE_ERROR {
  try {
    return access();
  } catch (error) {
    if (error instanceof StorageError) return ErrorCode.KAFKA_STORAGE_ERROR;
    throw error;
  }
}
