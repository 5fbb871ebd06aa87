/** Parses Debezium signals, which arrive as rows of the signal table or as records of the signal topic. */
import { messageOf } from '@skarab/base';
import { JavaPattern } from '@skarab/connector';
import { idOf, type TableName } from './capture-filters.ts';
import type { Tuple } from './pgoutput.ts';

/** A request to snapshot one table. */
export interface SnapshotRequest {
  /** The table, as `schema.table`. */
  readonly table: string;
  /** An SQL condition for an incremental snapshot, or a complete query for a blocking snapshot. */
  readonly filter: string | null;
  /**
   * The surrogate key: the column by which an incremental snapshot is split into chunks. If it is null, only the
   * primary key is used.
   */
  readonly surrogateKey: string | null;
  /**
   * How many snapshots have put this table off, because it was altered or locked. Such a request is never abandoned.
   */
  readonly deferrals?: number;
}

export type Signal =
  | { readonly kind: 'incremental' | 'blocking'; readonly requests: readonly SnapshotRequest[] }
  | { readonly kind: 'stop'; readonly tables: readonly string[] | 'all' }
  | { readonly kind: 'pause' | 'resume' | 'ignore' }
  | { readonly kind: 'log'; readonly message: string }
  | { readonly kind: 'invalid'; readonly reason: string };

type Data = Readonly<Record<string, unknown>>;

/**
 * Returns a matcher for one entry of `data-collections`. An entry with quotes, such as `"public"."My Table"`, is a
 * literal name and not a pattern.
 */
function compileTableMatcher(pattern: unknown): (table: string) => boolean {
  if (typeof pattern !== 'string') throw new TypeError('a data collection must be a string');
  if (pattern.includes('"')) return (table) => table === pattern.trim().replaceAll('"', '');
  const compiled = new JavaPattern(pattern.trim(), { ignoreCase: true });
  return (table) => compiled.test(table);
}

function readList(data: Data, name: string): readonly unknown[] {
  const list = data[name] ?? [];
  if (!Array.isArray(list)) throw new TypeError(`${name} must be an array`);
  return list;
}

function readString(data: Data, name: string): string | null {
  const text = data[name] || null;
  if (text !== null && typeof text !== 'string') throw new TypeError(`${name} must be a string`);
  return text;
}

function matchTables(data: Data, captured: readonly TableName[]): string[] {
  return [
    ...new Set(
      readList(data, 'data-collections').flatMap((pattern) => captured.map(idOf).filter(compileTableMatcher(pattern))),
    ),
  ];
}

function execute(data: Data, captured: readonly TableName[]): Signal {
  const kind = readString(data, 'type')?.toLowerCase() ?? 'incremental';
  if (kind !== 'incremental' && kind !== 'blocking')
    throw new TypeError('the type of a snapshot must be incremental or blocking');
  const conditions = readList(data, 'additional-conditions') as Data[];
  const requests = matchTables(data, captured).map((table) => {
    const condition = conditions.find((each) => compileTableMatcher(each['data-collection'])(table));
    return { table, filter: readString(condition ?? {}, 'filter'), surrogateKey: readString(data, 'surrogate-key') };
  });
  if (requests.length === 0) throw new TypeError('data-collections matches no captured table');
  return { kind, requests };
}

/**
 * Parses a signal row (ID, type, JSON data). A bad signal is returned as `invalid` instead of thrown, because the task
 * would otherwise fail on it again at every restart.
 */
export function parseSignal([, type, json]: Tuple, captured: readonly TableName[]): Signal {
  // Debezium writes these watermark rows around each incremental snapshot chunk. This connector does not need them.
  if (type === 'snapshot-window-open' || type === 'snapshot-window-close') return { kind: 'ignore' };

  try {
    const data: Data = JSON.parse(json || '{}') ?? {};

    switch (type) {
      case 'execute-snapshot':
        return execute(data, captured);
      case 'stop-snapshot':
        return {
          kind: 'stop',
          tables: readList(data, 'data-collections').length === 0 ? 'all' : matchTables(data, captured),
        };
      case 'pause-snapshot':
        return { kind: 'pause' };
      case 'resume-snapshot':
        return { kind: 'resume' };
      case 'log':
        return { kind: 'log', message: readString(data, 'message') ?? '' };
      default:
        return {
          kind: 'invalid',
          reason: 'its type must be execute-snapshot, stop-snapshot, pause-snapshot, resume-snapshot or log',
        };
    }
  } catch (error) {
    return { kind: 'invalid', reason: messageOf(error) };
  }
}

/**
 * Converts a Kafka signal, such as `{"type": "log", "data": {"message": "hello"}}`, to a signal table row. Invalid JSON
 * yields a row of nulls.
 */
export function parseKafkaSignal(json: string): Tuple {
  try {
    const { id = null, type, data = {} } = JSON.parse(json);
    return [id && String(id), String(type), JSON.stringify(data)];
  } catch {
    return [null, null, null];
  }
}
