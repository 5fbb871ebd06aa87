/** The port between records and the bytes of a file. */
import type { Data, Schema } from '@skarab/connector';

export interface Format<Row = unknown> {
  /** The end of a file's name, such as `.json.gz`. */
  readonly extension: string;
  /** Converts a value before any file has it, so that a record is in all of its files or in none. Errors: `DataError`. */
  encode(data: Data): Row;
  /** Begins a file for values of one schema, one of which `encode` has accepted. */
  open(schema: Schema | undefined): FileWriter<Row>;
}

export interface FileWriter<Row = unknown> {
  /** The memory that the file takes, in bytes. */
  readonly size: number;
  append(row: Row): void;
  /** Returns the bytes of the file. It is called once, and does its heavy work outside the event loop. */
  finish(): Promise<readonly Uint8Array[]>;
}
