/** The interface between a member and the storage engine that keeps its tasks' state. */
import { KafkaError } from '@skarab/base';
import type { Changes, Table } from '../core/runtime/cached-store.ts';

/**
 * The IDs that a process inherits from the previous process in its state directory. With these IDs, the new process
 * aborts the open transaction of the previous process, and takes over its tasks without waiting for a timeout.
 */
export interface ProcessIdentity {
  readonly processId: string;
  readonly memberId: string;
}

export interface TableWrite {
  readonly table: string;
  readonly changes: Changes;
  /** The serialized changelog offsets that the table has reached after this write. */
  readonly checkpoint: string;
}

/**
 * The local database of one task, with a table for each store.
 *
 * Its methods throw `CorruptedStateError` if the database must be deleted and restored. Any other error is fatal.
 */
export interface Database {
  /** Maps each table name to the checkpoint that the table had when the database was opened. */
  readonly checkpoints: ReadonlyMap<string, string>;
  table(name: string): Table;
  /** Writes all changes and checkpoints atomically. Until it resolves, readers may see the old or the new values. */
  write(writes: readonly TableWrite[]): Promise<void>;
  close(): void;
}

export interface Engine {
  readonly identity: ProcessIdentity;
  /** Opens or creates a database with exactly these tables, and drops any others. */
  open(name: string, tables: readonly string[]): Promise<Database>;
  /** Deletes a database that is not open. */
  remove(name: string): Promise<void>;
  list(): Promise<string[]>;
  close(): Promise<void>;
}

/** The local state cannot be used, because it is corrupted or does not match its changelog. */
export class CorruptedStateError extends KafkaError {
  override readonly name = 'CorruptedStateError';

  constructor(reason: string, cause?: unknown) {
    super('CORRUPTED_STATE', reason, { cause });
  }
}
