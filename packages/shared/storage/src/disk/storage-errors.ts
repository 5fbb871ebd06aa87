/**
 * Converts the platform's file errors to `StorageError`.
 */
import { StorageError } from '@skarab/base';

interface PlatformError {
  readonly code?: unknown;
  readonly message?: unknown;
}

/** Returns the `StorageError` for a failed `action` on `path`. */
export function toStorageError(action: string, path: string, cause: unknown): StorageError {
  if (cause instanceof StorageError) return cause;
  const { code, message } = cause as PlatformError;
  const errno = typeof code === 'string' ? code : 'UNKNOWN';
  return new StorageError(path, errno, `Cannot ${action} ${path}: ${String(message ?? cause)}`, cause);
}

/** Returns true if the error means that a file does not exist. */
export function isMissing(error: unknown): boolean {
  return (error as PlatformError).code === 'ENOENT' || (error instanceof StorageError && error.errno === 'ENOENT');
}

/** Calls `run` and converts its exceptions to `StorageError`. */
export function onDisk<Result>(action: string, path: string, run: () => Result): Result {
  try {
    return run();
  } catch (cause) {
    throw toStorageError(action, path, cause);
  }
}

/** Returns true if the error means that a disk is full, or that a disk quota is used up. */
export function isOutOfSpace(error: unknown): boolean {
  const code = error instanceof StorageError ? error.errno : (error as PlatformError).code;
  return code === 'ENOSPC' || code === 'EDQUOT';
}
