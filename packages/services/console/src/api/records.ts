import type { Failure } from './common.ts';

/**
 * A record's key, value, or header value. Display `text` as it is, because parsing it as JSON would round long numbers.
 */
export interface Field {
  /**
   * How `text` was derived:
   *
   * - `schema`: JSON, decoded with the schema registry.
   * - `int32` and `int64`: guessed from the size.
   * - `bytes`: hexadecimal digits.
   */
  readonly format: 'null' | 'text' | 'json' | 'schema' | 'int32' | 'int64' | 'bytes' | 'hidden';
  readonly text: string;
  readonly size: number;
  /** Whether `text` has been truncated for a list. Requesting the single record returns all of it. */
  readonly isShortened?: boolean | undefined;
  /** Explains why the field was not decoded with the schema registry, or why it is hidden. */
  readonly note?: string | undefined;
  /** The raw bytes. They are only included for a single record, and only if its topic has no masked fields. */
  readonly base64?: string | undefined;
}

/** A record as the user may see it. `GET C/topics/TOPIC/records/PARTITION/OFFSET` returns a single one. */
export interface ShownRecord {
  readonly partition: number;
  readonly offset: number;
  readonly timestamp: number;
  readonly key: Field;
  readonly value: Field;
  /**
   * The headers in their order; a name may repeat. In search results, only the last 32 are included, and long names are
   * truncated.
   */
  readonly headers: readonly { readonly name: string; readonly value: Field }[];
}

/**
 * The query of `GET C/topics/TOPIC/records`. The response is NDJSON, with one `SearchEvent` per line. Abort the request
 * to stop the search.
 */
export interface SearchQuery {
  /**
   * Where the search starts. `newest` searches backwards, `live` follows new records forever, and `offset` and `time`
   * search forwards from `at`. Default: newest.
   */
  readonly from?: 'newest' | 'oldest' | 'offset' | 'time' | 'live' | undefined;
  readonly at?: number | undefined;
  readonly partition?: number | undefined;
  /** A case-sensitive string that the key, the value or a header must contain. */
  readonly text?: string | undefined;
  /**
   * A CEL expression over `key`, `value`, `headers`, `partition`, `offset` and `timestamp`, such as
   * `value.amount > 100`.
   */
  readonly cel?: string | undefined;
  /** The page size. Default: 50, at most 200. */
  readonly limit?: number | undefined;
  /** To get the next page, pass the `cursor` from the `end` event of the same search. */
  readonly cursor?: string | undefined;
  /** Whether the records of open and aborted transactions are included. */
  readonly uncommitted?: boolean | undefined;
}

export type SearchEvent = SearchProgress | ({ readonly type: 'failure' } & Failure);

/** A progress event of a search. At most five are sent per second. */
export interface SearchProgress {
  /** The last event of a completed search has the type `end`. */
  readonly type: 'progress' | 'end';
  /**
   * In a live view, the newest matches since the last event, oldest first. In other searches, all records of the page
   * so far, or undefined if the page has not changed.
   */
  readonly records: readonly ShownRecord[] | undefined;
  /** The number of offsets scanned so far, out of at most `total`. A live view has no total. */
  readonly scanned: number;
  readonly total: number | undefined;
  /**
   * The number of offsets that lie beyond the partitions' last stable offsets. A search that reads only committed
   * records cannot see them yet.
   */
  readonly withheld?: number;
  /** The number of matches so far, including those that do not fit on the page or in the live view. */
  readonly matched: number;
  /**
   * The number of records for which the CEL expression has failed, for example because a field is missing. These
   * records count as not matching.
   */
  readonly failed: number;
  readonly firstFailure: string | undefined;
  /** The cursor for the next page. It is only set in the `end` event, and only if there may be more matches. */
  readonly cursor?: string | undefined;
}

/**
 * A key or value to produce. With the format `schema`, `text` is JSON, and is serialized with the latest schema of the
 * subject TOPIC-key or TOPIC-value.
 */
export interface NewField {
  readonly format: 'null' | 'text' | 'schema' | 'base64';
  readonly text: string;
}

/** The body of `POST C/topics/TOPIC/records`, which returns `Produced`. */
export interface NewRecord {
  readonly key: NewField;
  readonly value: NewField;
  readonly headers: readonly { readonly name: string; readonly value: string | null }[];
  readonly partition?: number | undefined;
}

/**
 * Where a record was written. `POST C/topics/TOPIC/records/PARTITION/OFFSET/resend` with `{ to?: TOPIC }` produces an
 * exact copy of a record, and also returns this.
 */
export interface Produced {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

/**
 * A progress event of a redrive, which sends the records of a DLQ back. A redrive continues after the last record that
 * an earlier redrive has sent. There are three requests to `C/topics/TOPIC/redrive`:
 *
 * - `GET` is a preview. Its last event has the `targets` to confirm.
 * - `POST` with `{ targets }` sends the records to the topics that their headers name.
 * - `POST` with `{ to: TOPIC }` sends all records to one topic.
 *
 * The responses are NDJSON. Each line has one of these events or a `failure`.
 */
export interface RedriveProgress {
  readonly type: 'progress' | 'end';
  readonly sent: number;
  readonly scanned: number;
  readonly total: number;
  readonly targets: readonly RedriveTarget[];
}

export interface RedriveTarget {
  readonly topic: string;
  /** How many records the topic gets. */
  readonly count: number;
}
