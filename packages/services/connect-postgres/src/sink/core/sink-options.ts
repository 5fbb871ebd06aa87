/** The sink's options. They have the same form whether the user wrote Debezium's or Confluent's setting names. */

export type KeyMode = 'none' | 'kafka' | 'record_key' | 'record_value' | 'record_header';

export interface SinkOptions {
  readonly insertMode: 'insert' | 'upsert' | 'update';
  readonly keyMode: KeyMode;
  /**
   * The primary key fields. If the list is empty, all fields of the record key, value or headers (as `keyMode` says)
   * are used.
   */
  readonly keyFields: readonly string[];
  readonly deletes: boolean;
  readonly truncates: boolean;
  readonly createsTables: boolean;
  readonly evolvesTables: boolean;
  /**
   * The template for the table name, with the placeholders `${topic}` and `${source.FIELD}`. It may be schema-qualified
   * with a dot.
   */
  readonly tableFormat: string;
  /** Whether a dot in the name of a topic becomes an underscore. */
  readonly replacesDots: boolean;
  /** Whether names keep their case. Otherwise they become lower case, as they would without quotes. */
  readonly keepsCase: boolean;
  /** The fields to write, each as `FIELD` or `TOPIC:FIELD`. An empty list means all fields. */
  readonly includedFields: readonly string[];
  readonly excludedFields: readonly string[];
  /** The placeholder for an unchanged TOAST value. With the prefix `hex:`, the rest is hexadecimal bytes. */
  readonly placeholder: string;
  /** Whether a record is rejected if it has that placeholder, and its row does not exist. */
  readonly rejectsIncompleteRows: boolean;
  /** The time zone to which timestamps are converted for columns whose type has no time zone. */
  readonly timeZone: string;
  /** The maximum number of records in one database transaction. */
  readonly batchSize: number;
}
