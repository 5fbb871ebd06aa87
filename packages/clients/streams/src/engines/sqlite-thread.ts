/**
 * The thread that does all slow SQLite work: recovery, changes, checkpoints and syncs. It opens the database for each
 * job, so it holds no memory between jobs.
 *
 * Layout of each change in a chunk:
 *
 * 1. The size of the key and the value together (4 bytes).
 * 2. The size of the key (4 bytes).
 * 3. The key. It begins with the byte 1, so it is never empty.
 * 4. The value. It ends with four bytes for the CRC-32 of the key and the value, so it is never empty either.
 *
 * A change without a value deletes its key.
 */
import type { DatabaseSync } from 'node:sqlite';
import type { MessagePort, Worker } from 'node:worker_threads';
import { CallableThread, transferring } from '@skarab/threads/calls';

/** A request to the SQLite thread. Table names are already encoded as SQL names. */
export type Job =
  | { readonly kind: 'open'; readonly path: string; readonly tables: readonly string[]; readonly version: number }
  | { readonly kind: 'write'; readonly path: string; readonly writes: readonly PackedWrite[] };

export interface PackedWrite {
  readonly table: string;
  readonly checkpoint: string;
  readonly chunks: readonly Uint8Array<ArrayBuffer>[];
}

interface Outcome {
  /** The version of a file that was not opened, because it is newer than the job's. */
  readonly newerVersion?: number;
  readonly checkpoints?: [table: string, checkpoint: string][];
  readonly error?: { readonly message: string; readonly errcode: number | undefined };
}

/**
 * The code of the worker thread. It is passed as source text, so it works with any bundler. Its methods must therefore
 * refer to nothing outside this object.
 */
const threadCode = {
  main(): void {
    const port = process.getBuiltinModule('node:worker_threads').parentPort as MessagePort;

    // This code runs from a source string and cannot import `ThreadCalls`, so it handles that message format itself.
    port.on('message', ({ id, args: [job] }: { id: number; args: [Job] }) => {
      let database: DatabaseSync | undefined;
      let outcome: Outcome = {};

      try {
        database = new (process.getBuiltinModule('node:sqlite').DatabaseSync)(job.path);
        // Use twice the default page size. This makes restoration about 20% cheaper and the file smaller, but random
        // updates cost about 20% more.
        database.exec('PRAGMA page_size = 8192');
        database.exec('PRAGMA busy_timeout = 10000; PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL');
        database.exec('PRAGMA wal_autocheckpoint = 0; PRAGMA journal_size_limit = 16777216; PRAGMA cache_size = -8192');
        database.exec('BEGIN IMMEDIATE');
        if (job.kind === 'open') outcome = this.open(database, job.tables, job.version);
        else for (const write of job.writes) this.write(database, write);
        database.exec('COMMIT; PRAGMA wal_checkpoint(RESTART)');
      } catch (error) {
        const { message, errcode } = error as Error & { errcode?: number };
        outcome = { error: { message, errcode } };
      }

      database?.close();
      port.postMessage({ id, result: outcome });
    });
  },

  open(database: DatabaseSync, tables: readonly string[], version: number): Outcome {
    const found = Number(database.prepare('PRAGMA user_version').get()!['user_version']);
    if (found > version) return { newerVersion: found };
    database.exec('CREATE TABLE IF NOT EXISTS checkpoints (name TEXT PRIMARY KEY, checkpoint TEXT NOT NULL)');
    const rows = database.prepare('SELECT * FROM checkpoints').all() as { name: string; checkpoint: string }[];
    for (const { name } of rows)
      if (!tables.includes(name)) database.exec(`DROP TABLE ${name}; DELETE FROM checkpoints WHERE name = '${name}'`);
    // Use a rowid table (not WITHOUT ROWID): new values are then appended regardless of key order, and large values do
    // not spread the key index over many pages.
    for (const name of tables)
      if (!rows.some((row) => row.name === name))
        database.exec(`CREATE TABLE ${name} (k BLOB UNIQUE, v BLOB); INSERT INTO checkpoints VALUES ('${name}', '')`);
    return { checkpoints: rows.map(({ name, checkpoint }) => [name, checkpoint]) };
  },

  write(database: DatabaseSync, { table, checkpoint, chunks }: PackedWrite): void {
    const { crc32 } = process.getBuiltinModule('node:zlib');
    const put = database.prepare(`INSERT INTO ${table} VALUES (?, ?) ON CONFLICT (k) DO UPDATE SET v = excluded.v`);
    const remove = database.prepare(`DELETE FROM ${table} WHERE k = ?`);
    for (const { bytes, start, middle, end } of this.sorted(chunks)) {
      const key = new Uint8Array(bytes.buffer, start, middle - start);
      if (middle === end) remove.run(key);
      else {
        bytes.writeUInt32BE(crc32(new Uint8Array(bytes.buffer, start, end - 4 - start)), end - 4);
        put.run(key, new Uint8Array(bytes.buffer, middle, end - middle));
      }
    }
    database.prepare('UPDATE checkpoints SET checkpoint = ? WHERE name = ?').run(checkpoint, table);
    // Free the chunks now, because garbage collection rarely runs on this thread.
    for (const { buffer } of chunks) buffer.transfer(0);
  },

  /** Sorts the changes by key, so that applying them touches each index page only once. */
  sorted(chunks: readonly Uint8Array[]): { key: string; bytes: Buffer; start: number; middle: number; end: number }[] {
    const changes = [];
    for (const chunk of chunks) {
      const bytes = process.getBuiltinModule('node:buffer').Buffer.from(chunk.buffer, 0, chunk.length);
      for (let at = 0; at < bytes.length; at += 8 + bytes.readUInt32BE(at)) {
        const start = at + 8;
        const middle = start + bytes.readUInt32BE(at + 4);
        const end = start + bytes.readUInt32BE(at);
        changes.push({ key: bytes.toString('latin1', start, middle), bytes, start, middle, end });
      }
    }
    return changes.sort((a, b) => (a.key < b.key ? -1 : 1));
  },
};

export class SqliteThread {
  #thread: CallableThread<{ run(job: Job): Outcome }> | undefined;
  #lastJob: Promise<Outcome> | undefined;
  #isClosed = false;

  /**
   * Runs a job after all earlier ones. The job's chunks are transferred to the thread.
   *
   * @throws the errors of SQLite, with their `errcode`.
   */
  async run(job: Job): Promise<Outcome> {
    if (this.#isClosed) throw new Error('the state has been closed');
    const buffers = job.kind === 'write' ? job.writes.flatMap(({ chunks }) => chunks.map(({ buffer }) => buffer)) : [];
    this.#thread ??= new CallableThread(this.#start());
    this.#lastJob = this.#thread.call('run', transferring(job, buffers));
    const outcome = await this.#lastJob;
    if (outcome.error !== undefined) throw Object.assign(new Error(outcome.error.message), outcome.error);
    return outcome;
  }

  /** Terminates the SQLite thread once its pending jobs have finished. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.allSettled([this.#lastJob]);
    await this.#thread?.terminate();
  }

  #start(): Worker {
    return new (process.getBuiltinModule('node:worker_threads').Worker)(
      `({ ${Object.values(threadCode).join(', ')} }).main()`,
      {
        eval: true,
        name: 'streams-state',
        // Keep the application's NODE_OPTIONS and loaders out of the thread, and suppress the warning that SQLite is
        // experimental.
        env: {},
        execArgv: ['--no-warnings'],
        resourceLimits: { maxYoungGenerationSizeMb: 4 },
      },
    );
  }
}
