import type { Failure } from './common.ts';

/**
 * A decoder that the user can choose. Numbers are big-endian, as Kafka's serializers write them. `protobuf` needs no
 * schema, and shows field numbers instead of names.
 */
export type Decoder = 'text' | 'bytes' | 'int32' | 'int64' | 'float' | 'double' | 'uuid' | 'protobuf' | 'msgpack';

/**
 * A record's key, value, or header value. Display `text` as it is, because parsing it as JSON would round long numbers.
 */
export interface Field {
  /**
   * How `text` was derived:
   *
   * - `schema`: JSON, decoded with the schema registry.
   * - `protobuf` and `msgpack`: JSON, decoded from that format.
   * - `int32`, `int64` and `double`: guessed from the size, unless the user has chosen them.
   * - `bytes`: hexadecimal digits.
   * - `oversized`: empty, because the field is too large to decode.
   */
  readonly format: Decoder | 'null' | 'json' | 'schema' | 'hidden' | 'oversized';
  readonly text: string;
  readonly size: number;
  /** Whether `text` has been truncated for a list. Requesting the single record returns all of it. */
  readonly isShortened?: boolean | undefined;
  /** The ID of the schema with which the field was decoded, unless a header has named the schema. */
  readonly schemaId?: number | undefined;
  /** Explains why the field was not decoded, or why it is hidden. */
  readonly note?: string | undefined;
  /** The raw bytes. They are only included for a single record, and only if its topic has no masked fields. */
  readonly base64?: string | undefined;
}

/**
 * A record as the user may see it. `GET C/topics/TOPIC/records/PARTITION/OFFSET` returns a single one, and takes
 * `Decoders` as its query. With `/key` or `/value` after that path, it returns the stored bytes of that part.
 */
export interface ShownRecord {
  readonly partition: number;
  readonly offset: number;
  readonly timestamp: number;
  /**
   * Set if consumers with `read_committed` do not get the record: its transaction was aborted, or it lies in or behind
   * a transaction that is still open.
   */
  readonly transaction?: 'aborted' | 'undecided' | undefined;
  readonly key: Field;
  readonly value: Field;
  /**
   * The headers in their order; a name may repeat. In search results, only the last 32 are included, and long names are
   * truncated.
   */
  readonly headers: readonly { readonly name: string; readonly value: Field }[];
  /** The values of the search's `columns`: a string as it is, another value as JSON, or null if it is missing. */
  readonly cells?: readonly (string | null)[];
}

/**
 * `protobuf:NAME` is a message of `protobuf.directory`. `GET C/topics/TOPIC/decoders` returns their full names as
 * `{ messages }`.
 */
export type DecoderChoice = Decoder | `protobuf:${string}`;

/** By default, the console uses the schema registry or guesses. A topic with masked fields allows no other choice. */
export interface Decoders {
  readonly keyFormat?: DecoderChoice | undefined;
  readonly valueFormat?: DecoderChoice | undefined;
}

/**
 * The `format` of `GET C/topics/TOPIC/export`, which also takes a `SearchQuery` with a `limit` of up to 100,000, and
 * returns the matches as a file. If records may be missing, the last line says `incomplete` and why. With
 * `trailer=true`, the line `{"exported":COUNT}` follows the file, so that a client can notice a response that was cut
 * off.
 */
export type ExportFormat = 'jsonl' | 'csv';

export interface UnreadPartition {
  readonly partition: number;
  readonly reason: string;
}

/**
 * The query of `GET C/topics/TOPIC/records`. The response is NDJSON, with one `SearchEvent` per line. Abort the request
 * to stop the search.
 */
export interface SearchQuery extends Decoders {
  /**
   * Where the search starts. `newest` searches backwards, `live` follows new records forever, and `offset` and `time`
   * search forwards from `at`. Default: newest.
   */
  readonly from?: 'newest' | 'oldest' | 'offset' | 'time' | 'live' | undefined;
  readonly at?: number | undefined;
  /** The latest timestamp that matches. A live view has none. */
  readonly until?: number | undefined;
  /** Paths of fields to return as `cells`, with commas between them, such as `value.id,headers.source`. */
  readonly columns?: string | undefined;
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
  /** The number of offsets that were deleted while the search was running, or since its previous page. */
  readonly deleted: number;
  /** The number of matches so far, including those that do not fit on the page or in the live view. */
  readonly matched: number;
  /**
   * The number of records for which the CEL expression has failed, for example because a field is missing. These
   * records count as not matching.
   */
  readonly failed: number;
  readonly firstFailure: string | undefined;
  /** The number of values that the filters have seen without decoding, for example because a schema is unknown. */
  readonly undecoded: number;
  readonly firstUndecoded: string | undefined;
  /** The partitions that could not be searched, or only in part. */
  readonly unread: readonly UnreadPartition[];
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
  /** The full name of the message, for a Protobuf schema. Default: its first message. */
  readonly message?: string | undefined;
}

/**
 * A value in the shape of the latest schema, as JSON. `GET C/subjects/SUBJECT/examples` returns `{ examples }`, with
 * one for each message of a Protobuf schema.
 */
export interface Example {
  readonly message: string | undefined;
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
 * exact copy of a record, and also returns this. A record that has a `transaction` also needs `uncommitted: true`.
 */
export interface Produced {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}
