/**
 * Compares a table with a replica of it while both keep changing. The replica is a topic or another table.
 *
 * It scans the table in chunks and looks each key up in the replica, and then does the same the other way. A key that
 * differs is only a suspect, because its change may still be on its way. Suspects are read again and again:
 *
 * - A suspect is cleared as soon as the replica has a version of the row that the table has had meanwhile.
 * - It differs if the table's row has not changed for the whole waiting time.
 * - Otherwise it is undecided, which never counts as equal.
 *
 * Memory holds one chunk and a bounded number of suspects, whatever the size of the table.
 */
import { type Clock, sleep } from '@skarab/connector';
import type { Tuple } from '../core/pgoutput.ts';

/** The values of the key columns, in PostgreSQL's text format. */
export type Key = readonly string[];
/** A digest of each compared column, or undefined for a row that does not exist. */
export type Digests = readonly string[] | undefined;

export interface SourceRow {
  readonly key: Key;
  readonly tuple: Tuple | undefined;
}

export interface Original {
  scan(): AsyncIterable<readonly SourceRow[]>;
  /** Returns one entry for each key, in the same order. */
  read(keys: readonly Key[]): Promise<SourceRow[]>;
}

export interface Replica {
  /** The names of the compared columns. */
  readonly columns: readonly string[];
  digest(tuple: Tuple): readonly string[];
  /** Returns the replica's current row for each key, in the same order. */
  read(keys: readonly Key[]): Promise<Digests[]>;
  /** Yields the replica's keys. It may leave out those that `read` has been asked for. */
  keys(): AsyncIterable<readonly Key[]>;
}

/** The topic or the copy of a table does not exist. */
export class MissingReplicaError extends RangeError {}

export interface Difference {
  readonly key: Key;
  readonly kind: 'missing' | 'extra' | 'different' | 'changing';
  /** The columns that differ. */
  readonly columns: readonly string[];
}

export interface Comparison {
  /** The number of the table's rows that were compared. */
  rows: number;
  readonly differences: Difference[];
  /** False if the comparison has stopped early, because it had found `MAX_DIFFERENCES`. */
  isComplete: boolean;
}

export interface ComparisonOptions {
  /** How long a change may take to reach the replica. */
  readonly waitMs: number;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  onProgress(rows: number, suspects: number): void;
}

interface Suspect {
  readonly key: Key;
  /** The versions that the table's row has had, as joined digests. */
  readonly versions: Set<string>;
  hasChanged: boolean;
  expected: Digests;
  actual: Digests;
}

const MAX_SUSPECTS = 2000;
const MAX_DIFFERENCES = 1000;
const MAX_VERSIONS = 100;
/** The pause between two readings of the suspects. It is short, so that few versions of a busy row go unseen. */
const POLL_MS = 10;
/** A suspect that has changed gets this many waiting times, in each of which it may come to rest. */
const MAX_ROUNDS = 3;

const versionOf = (digests: Digests): string => digests?.join() ?? 'absent';

export async function compare(original: Original, replica: Replica, options: ComparisonOptions): Promise<Comparison> {
  const { clock, signal, waitMs } = options;
  const result: Comparison = { rows: 0, differences: [], isComplete: true };
  const suspects = new Map<string, Suspect>();
  const reported = new Set<string>();

  const check = async (rows: readonly SourceRow[]): Promise<void> => {
    signal.throwIfAborted();
    const found = await replica.read(rows.map(({ key }) => key));
    for (const [index, { key, tuple }] of rows.entries()) {
      const id = JSON.stringify(key);
      const expected = tuple && replica.digest(tuple);
      const actual = found[index];
      const known = suspects.get(id);
      if (versionOf(expected) === versionOf(actual) || known?.versions.has(versionOf(actual))) suspects.delete(id);
      else if (!reported.has(id)) {
        const suspect = known ?? { key, versions: new Set<string>(), hasChanged: false, expected, actual };
        suspect.hasChanged ||= versionOf(suspect.expected) !== versionOf(expected);
        suspect.versions.add(versionOf(expected));
        if (suspect.versions.size > MAX_VERSIONS) suspect.versions.delete(suspect.versions.values().next().value!);
        suspects.set(id, Object.assign(suspect, { expected, actual }));
      }
    }
    options.onProgress(result.rows, suspects.size);
  };

  const settle = async (): Promise<void> => {
    for (let round = 1; suspects.size > 0; round++) {
      for (const suspect of suspects.values()) suspect.hasChanged = false;
      const endMs = clock.monotonicMs() + waitMs;
      for (let isLast = false; !isLast && suspects.size > 0; ) {
        await sleep(clock, POLL_MS + suspects.size / 10, signal);
        isLast = clock.monotonicMs() >= endMs;
        await check(await original.read(Array.from(suspects.values(), ({ key }) => key)));
      }

      for (const [id, suspect] of suspects) {
        if (suspect.hasChanged && round < MAX_ROUNDS) continue;
        result.differences.push(differenceOf(suspect, replica.columns));
        reported.add(id);
        suspects.delete(id);
      }
    }
  };

  async function* chunks(): AsyncGenerator<readonly SourceRow[]> {
    for await (const rows of original.scan()) {
      result.rows += rows.length;
      yield rows;
    }
    for await (const keys of replica.keys())
      yield (await original.read(keys)).filter(({ tuple }) => tuple === undefined);
  }

  for await (const rows of chunks()) {
    await check(rows);
    if (suspects.size >= MAX_SUSPECTS) await settle();
    if (result.differences.length >= MAX_DIFFERENCES) return { ...result, isComplete: false };
  }
  await settle();
  return result;
}

function differenceOf({ key, hasChanged, expected, actual }: Suspect, columns: readonly string[]): Difference {
  if (hasChanged) return { key, kind: 'changing', columns: [] };
  if (expected === undefined || actual === undefined)
    return { key, kind: actual === undefined ? 'missing' : 'extra', columns: [] };
  return { key, kind: 'different', columns: columns.filter((_, index) => expected[index] !== actual[index]) };
}
