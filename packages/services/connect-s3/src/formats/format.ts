/** The interface that each file format implements. */
import type { Data, Schema } from '@skarab/connector';

export interface Format<Row = unknown> {
  /** The file extension, such as `.json.gz`. */
  readonly extension: string;
  /**
   * Encodes a value without adding it to a file. A record's value, key and headers are all encoded before any of them
   * is added, so a failure cannot leave a partial record.
   *
   * @throws DataError
   */
  encode(data: Data): Row;
  /** Starts a file for values of one schema. `encode` must already have accepted a value with this schema. */
  open(schema: Schema | undefined): FileWriter<Row>;
}

export interface FileWriter<Row = unknown> {
  /** The memory used by the buffered data, in bytes. */
  readonly size: number;
  append(row: Row): void;
  /** Returns the file's bytes. It is called once, and must not block the event loop with work such as compression. */
  finish(): Promise<readonly Uint8Array[]>;
}
