/** Reads a partition and its copy, and compares them: record by record, or by the latest value of each key. */
import { type CursorBatch, createKafka, PartitionCursor, type Side } from '@skarab/connect-mirror/flow';
import { Comparison, computeFingerprint, type Fingerprint, type PartitionReport } from './core/comparison.ts';
import { KeyStates, MAX_KEY_BYTES } from './core/key-states.ts';
import type { OffsetRange } from './first-records.ts';
import type { FlowClients } from './flow-clients.ts';

export interface Pair {
  readonly clients: FlowClients;
  readonly source: OffsetRange;
  readonly target: OffsetRange;
  /** The source offsets of the groups. */
  readonly groupOffsets: readonly number[];
}

export interface Compared {
  readonly report: PartitionReport;
  /** For each of `groupOffsets`: the highest offset in the copy from which a consumer misses no later source record. */
  readonly copyOffsets: ReadonlyMap<number, number>;
}

type OnRead = (count: number) => void;

/** Yields the committed records of one side in non-empty batches. */
async function* read(pair: Pair, side: Side, onRead: OnRead = () => {}): AsyncGenerator<CursorBatch, undefined> {
  const { context } = pair.clients;
  const { topic, partition, start, end } = pair[side];
  if (start >= end) return;
  const options = { clock: context.clock, signal: context.signal, isolationLevel: 'read_committed' } as const;
  await using cursor = new PartitionCursor(
    createKafka(context, side, 'consumer', 'verify'),
    { topic, partition },
    options,
  );
  let next = start;

  for await (const { records, hasCreateTime } of cursor.readTo(end)) {
    const wanted = records.filter(({ offset }) => offset >= next && offset < end);
    if (wanted.length === 0) continue;
    onRead(wanted.at(-1)!.offset + 1 - next);
    next = wanted.at(-1)!.offset + 1;
    yield { records: wanted, hasCreateTime };
  }
  onRead(end - next);
}

/** A cursor over the fingerprints of a partition's records. */
class Fingerprints implements AsyncDisposable {
  readonly #batches: AsyncGenerator<CursorBatch, undefined>;
  readonly #isSource: boolean;
  #batch: readonly Fingerprint[] = [];
  #index = 0;

  constructor(pair: Pair, side: Side, onRead: OnRead) {
    this.#batches = read(pair, side, onRead);
    this.#isSource = side === 'source';
  }

  /** The current fingerprint, or undefined if the batch is exhausted and `refill` must be called. */
  get current(): Fingerprint | undefined {
    return this.#batch[this.#index];
  }

  advance(): void {
    this.#index++;
  }

  /** Loads the next batch and returns its first fingerprint, or undefined at the end of the range. */
  async refill(): Promise<Fingerprint | undefined> {
    const { value: batch } = await this.#batches.next();
    // Always compare the source's timestamps, even with LogAppendTime, because replication preserves them.
    this.#batch =
      batch?.records.map((record) => computeFingerprint(record, this.#isSource || batch.hasCreateTime)) ?? [];
    this.#index = 0;
    return this.current;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#batches.return(undefined);
  }
}

/** @throws the errors of `PartitionCursor.readTo`. */
export async function compareRecords(pair: Pair, onRead: OnRead): Promise<Compared> {
  const { source } = pair;
  const comparison = new Comparison(source.start > 0, source.end - source.start);
  const pending = pair.groupOffsets.toSorted((a, b) => b - a);
  const copyOffsets = new Map<number, number>();
  await using originals = new Fingerprints(pair, 'source', onRead);
  await using copies = new Fingerprints(pair, 'target', onRead);

  // A group may continue at a later duplicate of its next record, so each copy of that record raises its limit.
  const nextRecords = new Map<number, number[]>();
  for (;;) {
    const original = originals.current ?? (await originals.refill());
    const copy = copies.current ?? (await copies.refill());
    if (original === undefined && copy === undefined) return { report: comparison.report(), copyOffsets };

    const isMatch = comparison.step(original, copy);
    while (isMatch && copy !== undefined && pending.length > 0 && pending.at(-1)! <= original!.offset) {
      nextRecords.set(copy.hash, [...(nextRecords.get(copy.hash) ?? []), pending.at(-1)!]);
      copyOffsets.set(pending.pop()!, copy.offset);
    }
    if (!isMatch && copy !== undefined)
      for (const offset of nextRecords.get(copy.hash) ?? []) copyOffsets.set(offset, copy.offset);
    if (isMatch) originals.advance();
    copies.advance();
  }
}

/** Reads both sides into `states`. Returns undefined if their keys do not fit into memory. */
async function readKeys(pair: Pair, states: KeyStates) {
  const times = { sourceStartMs: Number.POSITIVE_INFINITY, targetEndMs: -1 };
  for (const side of ['source', 'target'] as const)
    for await (const { records } of read(pair, side)) {
      for (const record of records) states.add(side, record);
      if (states.bytes > MAX_KEY_BYTES) return undefined;
      if (side === 'target') times.targetEndMs = records.at(-1)!.timestamp;
      else if (times.sourceStartMs === Number.POSITIVE_INFINITY) times.sourceStartMs = records[0]!.timestamp;
    }
  return times;
}

/**
 * Compares the latest value of each key. `byRecords` is the result of `compareRecords`.
 *
 * @throws the errors of `PartitionCursor.readTo`.
 */
export async function compareKeys(pair: Pair, byRecords: PartitionReport): Promise<Compared> {
  const copyOffsets = new Map<number, number>();
  let firstMissingOffset: number | null = null;
  let firstForeignOffset: number | null = null;
  let isBehind: boolean = true;

  for (const shares = [[0, 1] as [number, number]]; shares.length > 0; ) {
    const [share, count] = shares.pop()!;
    const states = new KeyStates(share, count);
    const times = await readKeys(pair, states);
    if (times === undefined) {
      if (count > 1024) throw new Error('the keys do not fit into memory');
      shares.push(...[0, 1, 2, 3].map((part): [number, number] => [share + part * count, 4 * count]));
      continue;
    }

    for (const { sourceOffset, targetOffset, sourceTimestamp } of states.differences(
      pair.source.start > 0 ? times.sourceStartMs : -1,
    )) {
      if (sourceOffset === null) firstForeignOffset = Math.min(firstForeignOffset ?? targetOffset!, targetOffset!);
      else firstMissingOffset = Math.min(firstMissingOffset ?? sourceOffset, sourceOffset);
      isBehind &&= sourceTimestamp >= times.targetEndMs;
    }
    for (const offset of pair.groupOffsets)
      copyOffsets.set(
        offset,
        Math.min(copyOffsets.get(offset) ?? Number.POSITIVE_INFINITY, states.firstCopyFrom(offset)),
      );
  }

  const isEqual = firstMissingOffset === null && firstForeignOffset === null;
  const verdict = isEqual ? 'compacted' : isBehind ? 'behind' : 'different';
  return { report: { ...byRecords, verdict, firstMissingOffset, firstForeignOffset }, copyOffsets };
}
