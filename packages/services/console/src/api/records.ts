import type { Failure } from './common.ts';

/** A key, a value, or the value of a header. Show its text as it is: parsing it as JSON would round long numbers. */
export interface Field {
  /** `schema` is JSON that was decoded through the registry. `int32` and `int64` are guesses from the size. `bytes` has hexadecimal digits. */
  readonly format: 'null' | 'text' | 'json' | 'schema' | 'int32' | 'int64' | 'bytes' | 'hidden';
  readonly text: string;
  readonly size: number;
  /** Whether `text` is only the beginning. The single record has all of it. */
  readonly isShortened?: boolean | undefined;
  /** Why it was not decoded through the registry, or why it is hidden. */
  readonly note?: string | undefined;
  /** The stored bytes. Only the single record has them, and only if its topic has no masks. */
  readonly base64?: string | undefined;
}

/** `GET C/topics/TOPIC/records/PARTITION/OFFSET` returns a single one. */
export interface ShownRecord {
  readonly partition: number;
  readonly offset: number;
  readonly timestamp: number;
  readonly key: Field;
  readonly value: Field;
  /** In their order. A name may repeat. A list of records has only the last 32, and shortens long names. */
  readonly headers: readonly { readonly name: string; readonly value: Field }[];
}

/** The query of `GET C/topics/TOPIC/records`. The response has a `SearchEvent` on each line. Abort the request to stop the search. */
export interface SearchQuery {
  /** `newest` goes backwards, and `live` never ends. `offset` and `time` go forwards from `at`. Default: newest. */
  readonly from?: 'newest' | 'oldest' | 'offset' | 'time' | 'live' | undefined;
  readonly at?: number | undefined;
  readonly partition?: number | undefined;
  /** A text that the key, the value or a header must contain. Case matters. */
  readonly text?: string | undefined;
  /** An expression of CEL over `key`, `value`, `headers`, `partition`, `offset` and `timestamp`, such as `value.amount > 100`. */
  readonly cel?: string | undefined;
  /** Default 50, at most 200. */
  readonly limit?: number | undefined;
  /** From the end of the same search, for its next page. */
  readonly cursor?: string | undefined;
  /** Whether the records of open and aborted transactions are included. */
  readonly uncommitted?: boolean | undefined;
}

export type SearchEvent = SearchProgress | ({ readonly type: 'failure' } & Failure);

/** There are at most five each second. */
export interface SearchProgress {
  /** The last one of a search that has ended is `end`. */
  readonly type: 'progress' | 'end';
  /** In a live view, the newest matches since the last event, oldest first. Otherwise, the whole page so far, or undefined if that has not changed. */
  readonly records: readonly ShownRecord[] | undefined;
  /** The offsets that were passed, and those that the search may have to pass. A live view has no total. */
  readonly scanned: number;
  readonly total: number | undefined;
  /** The offsets from the first open transaction of each partition on, which a search of committed records cannot read. */
  readonly withheld?: number;
  /** It includes the matches that a page or a live view has no room for. */
  readonly matched: number;
  /** The records for which the expression has failed, such as for a missing field. They do not match. */
  readonly failed: number;
  readonly firstFailure: string | undefined;
  /** In `end`, if there may be a next page. */
  readonly cursor?: string | undefined;
}

/** `schema` takes JSON, and encodes it with the latest schema of the subject TOPIC-key or TOPIC-value. */
export interface NewField {
  readonly format: 'null' | 'text' | 'schema' | 'base64';
  readonly text: string;
}

/** `POST C/topics/TOPIC/records` returns `Produced`. */
export interface NewRecord {
  readonly key: NewField;
  readonly value: NewField;
  readonly headers: readonly { readonly name: string; readonly value: string | null }[];
  readonly partition?: number | undefined;
}

/** `POST C/topics/TOPIC/records/PARTITION/OFFSET/resend` with `{ to?: TOPIC }` also returns it. The copy has the same bytes. */
export interface Produced {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

/**
 * `POST C/topics/TOPIC/redrive` sends the records of a DLQ back: with `{ to: TOPIC }` to that topic, and with `{ targets }` to the topics that their headers name.
 * `GET` of the same path is the preview, whose last event has these `targets`.
 * It continues after the last record that an earlier call has sent. The response has one of these, or a `failure`, on each line.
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
