/** A storage engine with one SQLite file per task. Tasks read the file directly, and a worker thread writes it. */
import { Buffer } from 'node:buffer';
import { mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { DatabaseSync } from 'node:sqlite';
import { type Clock, ConcurrencyLimit, FORMATS, type Random } from '@skarab/base';
import { CorruptedStateError, type Database, type Engine, type ProcessIdentity, type TableWrite } from './engine.ts';
import { openSqlite } from './open-sqlite.ts';
import { pack, SqliteTable, sqliteError } from './sqlite-table.ts';
import { type PackedWrite, SqliteThread } from './sqlite-thread.ts';
import { lockDirectory, type StateDirectory } from './state-directory.ts';

const EXTENSION = '.sqlite';

/** Hex-encodes a table name, because SQL names are case-insensitive and store names are not. */
function sqlName(table: string): string {
  return `t${Buffer.from(table).toString('hex')}`;
}

export class SqliteEngine implements Engine {
  readonly identity: ProcessIdentity;
  readonly #directory: StateDirectory;
  readonly #clock: Clock;
  readonly #thread = new SqliteThread();
  /**
   * Runs one write at a time. Otherwise, tasks that are revoked together would all encode their changes in one turn of
   * the event loop.
   */
  readonly #writes = new ConcurrencyLimit(1);

  /** @throws StorageError if it cannot lock a directory in `parent`. */
  constructor(parent: string, { clock, random }: { readonly clock: Clock; readonly random: Random }) {
    this.#directory = lockDirectory(parent, random);
    this.identity = this.#directory.identity;
    this.#clock = clock;
  }

  async open(name: string, names: readonly string[]): Promise<Database> {
    const path = this.#pathOf(name);
    let reader: DatabaseSync | undefined;

    try {
      await mkdir(this.#directory.path, { recursive: true, mode: 0o700 });
      const { version } = FORMATS['streams-state'];
      const opened = await this.#thread.run({ kind: 'open', path, tables: names.map(sqlName), version });
      if (opened.newerVersion !== undefined)
        throw new CorruptedStateError(`${path} has version ${opened.newerVersion}, which a newer Skarab has written`);
      const found = new Map(opened.checkpoints);
      const database = openSqlite(path);
      reader = database;

      // Keep SQLite's page cache small: the member has its own cache, and the operating system caches the file.
      database.exec('PRAGMA busy_timeout = 10000; PRAGMA cache_size = -512');
      const tables = new Map(names.map((table) => [table, new SqliteTable(database, path, sqlName(table))]));
      return {
        checkpoints: new Map(names.map((table) => [table, found.get(sqlName(table)) ?? ''])),
        table: (table) => tables.get(table)!,
        write: (writes) => this.#writes.run(() => this.#write(path, writes)),
        close: () => database.close(),
      };
    } catch (error) {
      reader?.close();
      throw sqliteError(path, error);
    }
  }

  async remove(name: string): Promise<void> {
    // Delete the main file first, so that a crash in between leaves either a consistent database or none.
    for (const suffix of ['', '-wal', '-shm']) await rm(this.#pathOf(name) + suffix, { force: true });
  }

  async list(): Promise<string[]> {
    const files = await readdir(this.#directory.path).catch(() => []);
    return files.flatMap((file) => (file.endsWith(EXTENSION) ? [file.slice(0, -EXTENSION.length)] : []));
  }

  async close(): Promise<void> {
    await this.#thread.close();
    this.#directory.unlock();
  }

  async #write(path: string, writes: readonly TableWrite[]): Promise<void> {
    const packed: PackedWrite[] = [];
    for (const { table, changes, checkpoint } of writes)
      packed.push({ table: sqlName(table), checkpoint, chunks: await pack(changes, this.#clock) });
    await this.#thread.run({ kind: 'write', path, writes: packed }).catch((error: unknown) => {
      throw sqliteError(path, error);
    });
  }

  #pathOf(name: string): string {
    return join(this.#directory.path, name + EXTENSION);
  }
}
