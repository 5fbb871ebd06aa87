import { KafkaError } from '@skarab/base';

/**
 * Maps a registry error code or an HTTP status to the `code` of a `RegistryError`. The registry error code takes
 * precedence.
 */
const CODES: Readonly<Record<number, string>> = {
  401: 'UNAUTHORIZED',
  403: 'FORBIDDEN',
  409: 'INCOMPATIBLE_SCHEMA',
  422: 'INVALID_SCHEMA',
  40401: 'SUBJECT_NOT_FOUND',
  40402: 'VERSION_NOT_FOUND',
  40403: 'SCHEMA_NOT_FOUND',
  42201: 'INVALID_SCHEMA',
  42202: 'INVALID_VERSION',
};

const ADVICE: Readonly<Record<string, string>> = {
  UNAUTHORIZED: 'check the option auth',
  INVALID_HEADER: 'check the options auth and headers',
  FORBIDDEN: 'the user needs a permission for this subject',
  INCOMPATIBLE_SCHEMA: 'change the schema, or the compatibility level of the subject',
  SUBJECT_NOT_FOUND: 'register the schema, or set autoRegister',
  REGISTRY_UNAVAILABLE: 'check the option url, and whether the registry runs',
};

/**
 * A call to a schema registry has failed. `code` says why, such as SUBJECT_NOT_FOUND, INCOMPATIBLE_SCHEMA or
 * REGISTRY_UNAVAILABLE.
 */
export class RegistryError extends KafkaError {
  /** Identifies the class in logs. Use `code` to distinguish failures. */
  override readonly name = 'RegistryError';
  /** The HTTP status; undefined if there was no response. */
  readonly status: number | undefined;
  /** The registry's own number for the error, such as 40401. */
  readonly errorCode: number | undefined;

  /**
   * Derives `code` from the registry's `errorCode` or the HTTP status, unless `details` has a `code`. `call` and
   * `reason` form the message.
   */
  constructor(
    call: string,
    reason: string,
    details: { code?: string; status?: number; errorCode?: number; cause?: unknown } = {},
  ) {
    const { status, errorCode, cause } = details;
    const code =
      details.code ??
      CODES[errorCode ?? 0] ??
      CODES[status ?? 0] ??
      (status === undefined ? 'REGISTRY_UNAVAILABLE' : 'REGISTRY');
    const advice = ADVICE[code] === undefined ? '' : ` (${ADVICE[code]})`;
    const retriable =
      status === undefined ? code === 'REGISTRY_UNAVAILABLE' : status === 408 || status === 429 || status >= 500;
    super(code, `schema registry: ${call} failed: ${reason}${advice}`, { retriable, cause });
    this.status = status;
    this.errorCode = errorCode;
  }

  /**
   * Whether the error concerns only the requested schema. This is false if the registry is unreachable or denies
   * access, or if the response came from a server that is not a registry.
   */
  get isAboutSchema(): boolean {
    return !this.retriable && this.errorCode !== undefined && this.code !== 'UNAUTHORIZED' && this.code !== 'FORBIDDEN';
  }
}
