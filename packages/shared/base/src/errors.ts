/**
 * The exceptions that Skarab throws when a call fails. Expected outcomes are returned instead of thrown, and violated
 * invariants fail an `assert`.
 *
 * All these classes extend `KafkaError`. Users should match `code`, not the class or the message. `@skarab/protocol`
 * adds `ApiError` for protocol error codes.
 */

/**
 * A global symbol that identifies a `KafkaError`, whichever copy of this module created it. Published packages bundle
 * their own copies, and a process may load several.
 */
const BRAND = Symbol.for('skarab.KafkaError');

/** The base class. `code` is stable and documented; `retriable` tells whether the same call may succeed later. */
export class KafkaError extends Error {
  /** The name of the class, as logs print it. */
  override readonly name: string = 'KafkaError';
  /**
   * Says why the call has failed, such as TOPIC_AUTHORIZATION_FAILED. Unlike the message, it does not change between
   * versions.
   */
  readonly code: string;
  /** Whether the same call may succeed later. */
  readonly retriable: boolean;

  /** Creates an error that is not retriable, unless `options` say so. */
  constructor(code: string, message: string, options: { retriable?: boolean; cause?: unknown } = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.code = code;
    this.retriable = options.retriable ?? false;
  }

  static {
    Object.defineProperty(KafkaError.prototype, BRAND, { value: true });
    // Make `instanceof` also recognize errors from another bundled copy of this file. `KafkaError` matches all such
    // errors. A subclass matches the errors whose `name` is the name of that subclass.
    Object.defineProperty(KafkaError, Symbol.hasInstance, {
      value(this: typeof KafkaError, value: unknown): boolean {
        if (Object.prototype.isPrototypeOf.call(this.prototype, value as object)) return true;
        return (
          typeof value === 'object' &&
          value !== null &&
          BRAND in value &&
          (this === KafkaError || Reflect.get(value, 'name') === this.name)
        );
      },
    });
  }
}

/** A network or peer failure: connection refused, reset or timed out, or an unreadable frame. */
export class TransportError extends KafkaError {
  override readonly name = 'TransportError';
}

/**
 * An invalid configuration value. The message names the option, its value and the valid values.
 *
 * If the violated rule involves several options, `text` replaces the whole message. `option` is then the first of those
 * options, or an empty string.
 */
export class ConfigError extends KafkaError {
  override readonly name = 'ConfigError';
  /** The name of the option. */
  readonly option: string;
  /** The value that was refused, or null if the error is not about one value. */
  readonly value: string | null;

  /** `reason` says what is allowed. Pass `[hidden]` as the value of a secret. */
  constructor(option: string, value: string | null, reason: string, text?: string) {
    super('CONFIG', text ?? `Invalid value ${value} for configuration ${option}: ${reason}`);
    this.option = option;
    this.value = value;
  }
}

/** The call is not allowed in the object's current state (closed, not started, fenced). */
export class StateError extends KafkaError {
  override readonly name = 'StateError';

  constructor(message: string, options: { cause?: unknown } = {}) {
    super('STATE', message, options);
  }
}

/** Bytes on disk or on the wire are malformed. Reading them had no side effects. */
export class CorruptDataError extends KafkaError {
  override readonly name = 'CorruptDataError';
  /** The path of the file; '' if the bytes are not from a file. */
  readonly file: string;
  /** The position of the damage, in bytes from the start of the file or buffer; -1 if unknown. */
  readonly position: number;

  constructor(message: string, where: { file?: string; position?: number; cause?: unknown } = {}) {
    super('CORRUPT_DATA', message, where.cause === undefined ? {} : { cause: where.cause });
    this.file = where.file ?? '';
    this.position = where.position ?? -1;
  }
}

/** The bytes are intact, but have a type or a version that this software does not know. */
export class UnknownFormatError extends CorruptDataError {}

/** A newer Skarab has written the data. This is no `CorruptDataError`, because the data must not be repaired. */
export class NewerFormatError extends KafkaError {
  override readonly name = 'NewerFormatError';

  constructor(message: string) {
    super('NEWER_FORMAT', message);
  }
}

/** A failed I/O operation. `errno` is the platform's name (ENOSPC, EACCES, EIO …). */
export class StorageError extends KafkaError {
  override readonly name = 'StorageError';
  readonly errno: string;
  readonly path: string;

  constructor(path: string, errno: string, message: string, cause?: unknown) {
    super('STORAGE', message, cause === undefined ? {} : { cause });
    this.errno = errno;
    this.path = path;
  }
}

/** Returns the stack of an error and of its causes, for logging. */
export function stackOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const stack = error.stack ?? error.message;
  return error.cause === undefined ? stack : `${stack}\ncaused by ${stackOf(error.cause)}`;
}

/** Returns the message of a thrown value. An error from another realm, such as Jest's sandbox, is not an `Error`. */
export function messageOf(error: unknown): string {
  try {
    return String((error as Partial<Error> | undefined)?.message ?? error);
  } catch {
    // User code can throw anything, such as an object without a prototype.
    return Object.prototype.toString.call(error);
  }
}
