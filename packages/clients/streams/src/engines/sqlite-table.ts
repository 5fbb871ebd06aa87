/**
 * Reads and encodes the SQLite rows of a store, in the format that sqlite-thread.ts describes. Each value carries a
 * CRC, because SQLite has no checksums.
 */
import { Buffer } from 'node:buffer';
import type { DatabaseSync, StatementSync } from 'node:sqlite';
import { crc32 } from 'node:zlib';
import { type Clock, StorageError, TimeSlice } from '@skarab/base';
import { END } from '../core/runtime/cached-ranges.ts';
import type { Changes, Table, TableRow } from '../core/runtime/cached-store.ts';
import type { ByteKey } from '../core/state/byte-store.ts';
import { CorruptedStateError } from './engine.ts';

const CRC_BYTES = 4;
const CHUNK_BYTES = 256 * 1024;
/**
 * The SQLite result codes that mean corruption: SQLITE_ERROR (a missing table), SQLITE_CORRUPT, SQLITE_CANTOPEN and
 * SQLITE_NOTADB.
 */
const CORRUPTION_CODES = [1, 11, 14, 26];
/**
 * The extended result codes that mean corruption: SQLITE_IOERR_SHORT_READ (a truncated file) and
 * SQLITE_READONLY_DBMOVED (a deleted file).
 */
const EXTENDED_CORRUPTION_CODES = [522, 1032];

/**
 * Converts an SQLite error to `CorruptedStateError` if restoring the state would fix it, and otherwise (a full disk,
 * for example) to `StorageError`.
 */
export function sqliteError(path: string, error: unknown): Error {
  const { message, errcode = 0 } = error as Error & { errcode?: number };
  if (error instanceof CorruptedStateError) return error;
  if (CORRUPTION_CODES.includes(errcode & 0xff) || EXTENDED_CORRUPTION_CODES.includes(errcode))
    return new CorruptedStateError(`${path} is corrupted: ${message}`, error);
  return new StorageError(path, 'EIO', `cannot use ${path}: ${message} (check the disk of stateDirectory)`, error);
}

/** Encodes changes into chunks for the SQLite thread, yielding to the event loop between chunks. */
export async function pack(changes: Changes, clock: Clock): Promise<Uint8Array<ArrayBuffer>[]> {
  const chunks: Uint8Array<ArrayBuffer>[] = [];
  const slice = new TimeSlice(clock);
  let chunk = Buffer.allocUnsafeSlow(0);
  let at = 0;

  for (const [key, value] of changes) {
    const size = 1 + key.length + (value === null ? 0 : value.length + CRC_BYTES);
    if (at + 8 + size > chunk.length) {
      if (at > 0) chunks.push(chunk.subarray(0, at));
      if (slice.isOver) await slice.renew();
      chunk = Buffer.allocUnsafeSlow(Math.max(CHUNK_BYTES, 8 + size));
      at = 0;
    }

    chunk.writeUInt32BE(size, at);
    chunk.writeUInt32BE(1 + key.length, at + 4);
    chunk[at + 8] = 1;
    chunk.write(key, at + 9, 'latin1');
    if (value !== null) chunk.write(value, at + 9 + key.length, 'latin1');
    at += 8 + size;
  }

  return at > 0 ? [...chunks, chunk.subarray(0, at)] : chunks;
}

function storedKey(key: ByteKey): Buffer {
  return Buffer.from(key === END ? '\x02' : `\x01${key}`, 'latin1');
}

function bufferOf(bytes: unknown): Buffer {
  if (!(bytes instanceof Uint8Array)) throw new CorruptedStateError('a row of the local state has the wrong type');
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

function checkedValue(key: Uint8Array, stored: unknown): string {
  const bytes = bufferOf(stored);
  const end = bytes.length - CRC_BYTES;
  if (end < 0 || bytes.readUInt32BE(end) !== crc32(bytes.subarray(0, end), crc32(key)))
    throw new CorruptedStateError('a value of the local state does not match its checksum');
  return bytes.toString('latin1', 0, end);
}

export class SqliteTable implements Table {
  readonly #path: string;
  readonly #get: StatementSync;
  readonly #ascending: StatementSync;
  readonly #descending: StatementSync;

  constructor(database: DatabaseSync, path: string, name: string) {
    const range = `SELECT k, v FROM ${name} WHERE k >= ? AND k < ? ORDER BY k`;
    this.#path = path;
    this.#get = database.prepare(`SELECT v FROM ${name} WHERE k = ?`);
    // With a plain `LIMIT ?`, SQLite would recompile the statement on every call. The `+ 0` prevents that.
    this.#ascending = database.prepare(`${range} LIMIT ? + 0`);
    this.#descending = database.prepare(`${range} DESC LIMIT ? + 0`);
  }

  get(key: ByteKey): string | undefined {
    try {
      const stored = storedKey(key);
      const row = this.#get.get(stored);
      return row === undefined ? undefined : checkedValue(stored, row['v']);
    } catch (error) {
      throw sqliteError(this.#path, error);
    }
  }

  range(from: ByteKey, to: ByteKey, reverse: boolean, limit: number): TableRow[] {
    try {
      const rows = (reverse ? this.#descending : this.#ascending).all(storedKey(from), storedKey(to), limit);
      return rows.map(({ k, v }) => {
        const key = bufferOf(k);
        return [key.toString('latin1', 1), checkedValue(key, v)];
      });
    } catch (error) {
      throw sqliteError(this.#path, error);
    }
  }
}
