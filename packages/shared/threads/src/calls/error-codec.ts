import { CorruptDataError, messageOf, StorageError, stackOf } from '@skarab/base';

/** Carries errors between threads. A structured clone would lose their classes and properties. */
export interface ErrorCodec<Encoded = unknown> {
  encode(error: unknown): Encoded;
  decode(encoded: Encoded): Error;
}

type EncodedError = { readonly message: string } & (
  | { readonly kind: 'storage'; readonly path: string; readonly errno: string }
  | { readonly kind: 'corrupt'; readonly file: string; readonly position: number }
  | { readonly kind: 'other'; readonly stack: string }
);

/**
 * Keeps the classes `StorageError` and `CorruptDataError`. Any other error becomes an `Error` with the same message and
 * stack.
 */
export const defaultErrorCodec: ErrorCodec<EncodedError> = {
  encode(error) {
    const message = messageOf(error);
    if (error instanceof StorageError) return { kind: 'storage', message, path: error.path, errno: error.errno };
    if (error instanceof CorruptDataError)
      return { kind: 'corrupt', message, file: error.file, position: error.position };
    return { kind: 'other', message, stack: stackOf(error) };
  },
  decode(encoded) {
    if (encoded.kind === 'storage') return new StorageError(encoded.path, encoded.errno, encoded.message);
    if (encoded.kind === 'corrupt') return new CorruptDataError(encoded.message, encoded);
    return Object.assign(new Error(encoded.message), { stack: encoded.stack });
  },
};
