/**
 * Values that the console may have failed to read. A failure is a value of its own type, and not undefined, so that
 * `?? 0` or a filter cannot turn it into "healthy". The compiler makes each rule say what it does with it.
 */

/** The code of a lag that is unknown because the group's offset lies beyond the end of the log. */
export const BEYOND_END = 'OFFSET_OUT_OF_RANGE';

export class Unknown {
  /** Why the value is not known, as the end of a sentence. */
  readonly reason: string;
  /** Kafka's error code, if there is one. */
  readonly code: string;
  /** See `Problem.causes`. */
  readonly causes: readonly string[];

  constructor(reason: string, code = '', causes: readonly string[] = []) {
    this.reason = reason;
    this.code = code;
    this.causes = causes;
  }

  get isForbidden(): boolean {
    return this.code.endsWith('AUTHORIZATION_FAILED');
  }

  /** Whether Kafka has confirmed that the topic does not exist. */
  get isDeleted(): boolean {
    return this.code.startsWith('UNKNOWN_TOPIC');
  }
}

export type Reading<Value> = Value | Unknown;

/** The results of a request about many items. An item without a result is `Unknown`. */
export type Readings<Value> = (name: string) => Reading<Value>;

/** For display only, where undefined is shown as a dash. */
export const ifKnown = <Value>(reading: Reading<Value>): Value | undefined =>
  reading instanceof Unknown ? undefined : reading;
