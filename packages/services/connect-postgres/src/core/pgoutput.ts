/**
 * The messages of logical replication. Source: PostgreSQL's "Streaming Replication Protocol" and "Logical Replication
 * Message Formats", version 1.
 */
import { Buffer, constants } from 'node:buffer';
import type { Lsn } from './lsn.ts';

/**
 * The column values of a row, in text format. Undefined stands for an unchanged TOAST value, which the server omits
 * from an update.
 */
export type Tuple = readonly (string | null | undefined)[];

export interface RelationColumn {
  readonly name: string;
  readonly typeId: number;
  /** The type modifier (`atttypmod`), which encodes length, precision or scale. It is -1 if there is none. */
  readonly modifier: number;
  /** Whether the column belongs to the replica identity. */
  readonly isIdentity: boolean;
}

/** A Relation message: the definition of a table at the time of the changes that follow. */
export interface Relation {
  readonly kind: 'relation';
  readonly id: number;
  readonly schema: string;
  readonly name: string;
  /** The replica identity: d for the primary key, i for another index, f for all columns, n for nothing. */
  readonly identity: string;
  readonly columns: readonly RelationColumn[];
}

export interface RowChange {
  readonly kind: 'INSERT' | 'UPDATE' | 'DELETE';
  readonly lsn: Lsn;
  readonly relationId: number;
  readonly before: Tuple | undefined;
  /**
   * Whether `before` has all columns (REPLICA IDENTITY FULL). Otherwise the columns outside the replica identity are
   * null.
   */
  readonly isBeforeComplete: boolean;
  readonly after: Tuple | undefined;
  /** Why the change cannot become a record, such as a value that is too long for a string. */
  readonly problem?: string;
  /** Whether the row was gone when its TOAST values were reselected. */
  readonly isSuperseded?: boolean;
}

/** Returns whether a record needs the column with this index. It is asked only for large values. */
export type ColumnTest = (relationId: number, index: number) => boolean;

export interface Begin {
  readonly kind: 'BEGIN';
  readonly lsn: Lsn;
  /** The LSN at which the transaction's commit record starts. */
  readonly commitLsn: Lsn;
  /** The commit time, in microseconds since the Unix epoch. */
  readonly commitTimeUs: bigint;
  readonly xid: number;
}

/** A logical decoding message, written by `pg_logical_emit_message`. */
export interface LogicalMessage {
  readonly kind: 'MESSAGE';
  readonly lsn: Lsn;
  readonly isTransactional: boolean;
  readonly prefix: string;
  readonly content: Buffer;
}

export interface Truncate {
  readonly kind: 'TRUNCATE';
  readonly lsn: Lsn;
  readonly relationIds: readonly number[];
}

export type Message =
  | Relation
  | RowChange
  | Begin
  | LogicalMessage
  | Truncate
  /** The end of a transaction. `lsn` is the position just after its commit record. */
  | { readonly kind: 'COMMIT'; readonly lsn: Lsn }
  | { readonly kind: 'origin'; readonly name: string; readonly originLsn: Lsn }
  /** A keepalive, which says that the server has sent all transactions that committed before `lsn`. */
  | { readonly kind: 'keepalive'; readonly lsn: Lsn; readonly wantsReply: boolean }
  | { readonly kind: 'type' };

/** PostgreSQL's epoch, 2000-01-01, in microseconds since the Unix epoch. */
const EPOCH_US = 946_684_800_000_000n;
/** The size of the XLogData header before each pgoutput message: a type byte, two LSNs and a timestamp. */
const XLOG_DATA_HEADER_SIZE = 25;

/** A value above this size becomes a string only if a record needs it. Otherwise it is replaced by an empty one. */
const LARGE_VALUE_SIZE = 1 << 20;

class Reader {
  hasOversizedValue = false;
  readonly #bytes: Buffer;
  #at: number;

  constructor(bytes: Buffer, at: number) {
    this.#bytes = bytes;
    this.#at = at;
  }

  letter(): string {
    return String.fromCharCode(this.#bytes[this.#at++]!);
  }

  flag(): boolean {
    return (this.#bytes[this.#at++]! & 1) === 1;
  }

  uint16(): number {
    return this.#bytes.readUInt16BE(this.#skip(2));
  }

  uint32(): number {
    return this.#bytes.readUInt32BE(this.#skip(4));
  }

  int64(): bigint {
    return this.#bytes.readBigInt64BE(this.#skip(8));
  }

  name(): string {
    const end = this.#bytes.indexOf(0, this.#at);
    return this.#bytes.toString('utf8', this.#skip(end + 1 - this.#at), end);
  }

  copy(size: number): Buffer {
    return Buffer.from(this.#bytes.subarray(this.#skip(size), this.#at));
  }

  tuple(relationId: number, isNeeded: ColumnTest): Tuple {
    const values: (string | null | undefined)[] = [];
    for (let left = this.uint16(); left > 0; left--) {
      const form = this.letter();
      if (form !== 't') {
        values.push(form === 'n' ? null : undefined);
        continue;
      }
      const size = this.uint32();
      const start = this.#skip(size);
      const isWanted = size <= LARGE_VALUE_SIZE || isNeeded(relationId, values.length);
      if (isWanted && size <= constants.MAX_STRING_LENGTH)
        values.push(this.#bytes.toString(undefined, start, this.#at));
      else {
        this.hasOversizedValue ||= isWanted;
        values.push('');
      }
    }
    return values;
  }

  #skip(size: number): number {
    this.#at += size;
    return this.#at - size;
  }
}

/**
 * Decodes the content of a CopyData message from the server. The result shares no memory with `bytes`.
 *
 * @throws RangeError if it is malformed.
 */
export function decodeMessage(bytes: Buffer, isNeeded: ColumnTest = () => true): Message {
  const lsn = bytes.readBigInt64BE(1);
  if (bytes[0] === 0x6b) return { kind: 'keepalive', lsn, wantsReply: bytes[17] === 1 };
  const reader = new Reader(bytes, XLOG_DATA_HEADER_SIZE);
  const type = reader.letter();

  switch (type) {
    case 'I':
      return decodeRowChange('INSERT', lsn, reader, isNeeded);
    case 'U':
      return decodeRowChange('UPDATE', lsn, reader, isNeeded);
    case 'D':
      return decodeRowChange('DELETE', lsn, reader, isNeeded);
    case 'B':
      return {
        kind: 'BEGIN',
        lsn,
        commitLsn: reader.int64(),
        commitTimeUs: reader.int64() + EPOCH_US,
        xid: reader.uint32(),
      };
    case 'C':
      reader.flag();
      reader.int64();
      return { kind: 'COMMIT', lsn: reader.int64() };
    case 'R':
      return decodeRelation(reader);
    case 'T': {
      const length = reader.uint32();
      reader.flag();
      return { kind: 'TRUNCATE', lsn, relationIds: Array.from({ length }, () => reader.uint32()) };
    }
    case 'M':
      return {
        kind: 'MESSAGE',
        isTransactional: reader.flag(),
        lsn: reader.int64(),
        prefix: reader.name(),
        content: reader.copy(reader.uint32()),
      };
    case 'O':
      return { kind: 'origin', originLsn: reader.int64(), name: reader.name() };
    case 'Y':
      return { kind: 'type' };
    default:
      throw new RangeError(`pgoutput has sent a message of the unknown type ${type}`);
  }
}

function decodeRowChange(kind: RowChange['kind'], lsn: Lsn, reader: Reader, isNeeded: ColumnTest): RowChange {
  const relationId = reader.uint32();
  const first = reader.letter();
  const before = first === 'N' ? undefined : reader.tuple(relationId, isNeeded);
  if (before !== undefined && kind === 'UPDATE') reader.letter();
  const after = kind === 'DELETE' ? undefined : reader.tuple(relationId, isNeeded);
  const change = { kind, lsn, relationId, before, isBeforeComplete: first === 'O', after };
  if (!reader.hasOversizedValue) return change;
  return {
    ...change,
    problem: 'One of its values has more than 512 MiB as text. Add that column to column.exclude.list.',
  };
}

function decodeRelation(reader: Reader): Relation {
  const id = reader.uint32();
  const schema = reader.name();
  const name = reader.name();
  const identity = reader.letter();
  const columns = Array.from({ length: reader.uint16() }, () => ({
    isIdentity: reader.flag(),
    name: reader.name(),
    typeId: reader.uint32(),
    modifier: reader.uint32() | 0,
  }));
  return { kind: 'relation', id, schema, name, identity, columns };
}

/**
 * Encodes a standby status update. The server may then discard the WAL of transactions that committed before
 * `confirmed`. An LSN of 0 confirms nothing.
 */
export function encodeStatus(received: Lsn, confirmed: Lsn, nowMs: number, wantsReply: boolean): Buffer {
  const bytes = Buffer.alloc(34, 'r');
  bytes.writeBigInt64BE(received, 1);
  bytes.writeBigInt64BE(confirmed, 9);
  bytes.writeBigInt64BE(confirmed, 17);
  bytes.writeBigInt64BE(BigInt(nowMs) * 1000n - EPOCH_US, 25);
  bytes[33] = wantsReply ? 1 : 0;
  return bytes;
}
