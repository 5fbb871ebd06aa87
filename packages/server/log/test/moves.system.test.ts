/**
 * Moves logs to another log directory: changes to a log during the copy also apply to the copy, and a crash at any
 * point loses nothing.
 *
 * Runs random operations on one log in two directories and compares it with a list of its expected records. The name of
 * a failed test contains its seed; SEED=… SEEDS=1 repeats it.
 */
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { type Random, StateError, seededRandom } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { defaultLogConfig, type LogConfig } from '@skarab/config';
import { ErrorCode } from '@skarab/protocol';
import { RecordBatch } from '@skarab/records';
import { FaultyStorage } from '@skarab/storage/testing';
import { seeds } from '../../../../tests/harness/seeds.ts';
import { LogManager, type PartitionLog } from '../src/index.ts';
import { batchOf, namesIn, readAll, START_MS } from '../src/testing/log-fixture.ts';

const AT = { topic: 't', partition: 0 };
const TOPIC_ID = '5L6g3nShT-eMCtK--X86sw';
const STEPS = 120;

/** A process with the log `t-0` in `/a` or `/b`. */
class Host {
  readonly clock = new ManualClock(START_MS);
  readonly storage: FaultyStorage;
  config: LogConfig = { ...defaultLogConfig, segmentBytes: 600 };
  manager!: LogManager;
  /** Directory names must be unique across restarts. */
  readonly #ids = seededRandom(3);

  constructor(seed: number) {
    this.storage = new FaultyStorage(seededRandom(seed), { nowMs: () => this.clock.nowMs() });
  }

  static async start(config: Partial<LogConfig> = {}): Promise<Host> {
    const host = new Host(1);
    host.config = { ...host.config, ...config };
    await host.open();
    host.manager.getOrCreate(AT, { topicId: TOPIC_ID, directory: '/a' });
    return host;
  }

  get log(): PartitionLog {
    return this.manager.get(AT)!;
  }

  async open(): Promise<void> {
    this.manager = await LogManager.open({
      storage: this.storage.attach(),
      clock: this.clock,
      random: this.#ids,
      logDirs: ['/a', '/b'],
      configFor: () => this.config,
      tailCacheBytes: 0,
    });
  }

  /** Kills the process and starts another one. Everything written is kept. */
  async restart(): Promise<void> {
    this.storage.detach();
    await this.open();
  }

  append(...values: string[]): void {
    for (const value of values) this.log.appendAsLeader(batchOf([value]), { leaderEpoch: 0 });
    this.clock.runSoon();
    this.log.updateHighWatermark(this.log.logEndOffset);
  }

  async settle(): Promise<void> {
    for (let i = 0; i < 20; i++) {
      this.clock.runSoon();
      await new Promise((resolve) => setImmediate(resolve));
    }
  }

  /** Starts a copy in `/b` and copies the first batch; returns the future log. */
  async copyFirst(): Promise<PartitionLog> {
    const future = this.manager.moves.begin(AT, '/b');
    await this.manager.moves.copy(AT, 1);
    return future;
  }

  async finishMove(): Promise<PartitionLog> {
    for (;;) {
      while ((await this.manager.moves.copy(AT, 10_000)) > 0);
      await this.manager.moves.settle(AT);
      const log = this.manager.moves.maybeReplace(AT);
      if (log !== null) return log;
    }
  }

  /** Returns the directories of the log, except those to be deleted. */
  directories(): string[] {
    const names = ['/a', '/b'].flatMap((logDir) => namesIn(this.storage, logDir).map((name) => `${logDir}/${name}`));
    return names.filter((name) => name.includes('/t-0') && !name.endsWith('-delete'));
  }
}

describe('a log that is being copied to another directory', () => {
  test('is not compacted until the copy has replaced it', async () => {
    const host = await Host.start({ compact: true, delete: false, minCleanableDirtyRatio: 0, segmentBytes: 200 });
    host.append('a', 'b', 'a', 'b', 'c', 'd');
    const cleaner = host.manager.cleaner!;
    await host.copyFirst();
    assert.equal(await cleaner.cleanDirtiest(), false);
    await host.restart();
    assert.equal(await host.manager.cleaner!.cleanDirtiest(), false);
    host.log.updateHighWatermark(6);
    assert.deepEqual(readAll(await host.finishMove()), ['0:a', '1:b', '2:a', '3:b', '4:c', '5:d']);
    assert.equal(await host.manager.cleaner!.cleanDirtiest(), true);
    assert.deepEqual(readAll(host.log), ['2:a', '3:b', '4:c', '5:d']);
  });

  test('is compacted again after the copy was cancelled', async () => {
    const host = await Host.start({ compact: true, delete: false, minCleanableDirtyRatio: 0, segmentBytes: 200 });
    host.append('a', 'b', 'a', 'b', 'c', 'd');
    await host.copyFirst();
    host.manager.moves.delete(AT);
    assert.equal(await host.manager.cleaner!.cleanDirtiest(), true);
  });

  test('has its current configuration after the move', async () => {
    const host = await Host.start({ retentionMs: 1000 });
    host.append('a');
    await host.copyFirst();
    const config = { ...host.config, retentionMs: -1 };
    host.log.updateConfig(config);
    assert.equal((await host.finishMove()).config, config);
  });

  test('keeps unsynced records, which become visible once the copy has synced them', async () => {
    const host = await Host.start({ flushMessages: 1 });
    host.manager.moves.begin(AT, '/b');
    await host.manager.moves.settle(AT);
    host.append('a');
    assert.deepEqual([host.log.logEndOffset, host.log.state.writtenEndOffset], [0, 1]);
    const log = host.manager.moves.maybeReplace(AT)!;
    assert.deepEqual([log.logEndOffset, log.state.writtenEndOffset], [0, 1]);
    const appended: PartitionLog[] = [];
    host.manager.host.listener = { onAppended: (moved) => appended.push(moved) };
    await host.settle();
    assert.deepEqual([readAll(log), log.recoveryPoint, appended], [['0:a'], 1, [log]]);
  });

  test('is not replaced by a less durable copy', async () => {
    const host = await Host.start();
    host.append('a');
    await host.copyFirst();
    await host.manager.host.flushed(host.log);
    assert.equal(host.manager.moves.maybeReplace(AT), null);
    await host.manager.moves.settle(AT);
    assert.notEqual(host.manager.moves.maybeReplace(AT), null);
  });

  test('does not contain deleted or truncated records after the move', async () => {
    const host = await Host.start();
    for (let i = 0; i < 10; i++) host.append(`${i}`);
    const future = await host.copyFirst();
    assert.equal(host.log.maybeIncrementLogStartOffset(4), ErrorCode.NONE);
    assert.equal(future.logStartOffset, 4);
    while ((await host.manager.moves.copy(AT, 10_000)) > 0);
    host.log.truncateTo(8);
    host.log.appendAsLeader(batchOf(['new']), { leaderEpoch: 1 });
    assert.deepEqual(readAll(await host.finishMove()), ['4:4', '5:5', '6:6', '7:7', '8:new']);
  });

  test('may start in the middle of a batch', async () => {
    const host = await Host.start();
    host.log.appendAsLeader(batchOf(['a', 'b', 'c']), { leaderEpoch: 0 });
    host.append('d');
    host.log.maybeIncrementLogStartOffset(2);
    host.manager.moves.begin(AT, '/b');
    const log = await host.finishMove();
    assert.deepEqual([log.logStartOffset, readAll(log)], [2, ['0:a', '1:b', '2:c', '3:d']]);
  });

  test('keeps its epochs and all producers, even those whose records are deleted', async () => {
    const host = await Host.start();
    const options = { producerId: 7, producerEpoch: 0, baseSequence: 0 };
    host.log.appendAsLeader(batchOf(['a'], options), { leaderEpoch: 0 });
    host.append('b');
    host.log.maybeIncrementLogStartOffset(1);
    host.log.assignEpochStartOffset(3, 2);
    host.manager.moves.begin(AT, '/b');
    const log = await host.finishMove();
    assert.equal(log.appendAsLeader(batchOf(['a'], options), { leaderEpoch: 3 }).isDuplicate, true);
    assert.deepEqual(log.epochEntries, [
      { epoch: 0, startOffset: 1 },
      { epoch: 3, startOffset: 2 },
    ]);
  });

  test('remains available if the directory of the copy fails, or its own at the end of the move', async () => {
    const host = await Host.start();
    host.append('a', 'b');
    await host.copyFirst();
    host.storage.fail({ operation: 'truncate', path: '/b', errno: 'EIO' });
    host.log.truncateTo(0);
    host.append('c');
    await host.settle();
    assert.deepEqual([readAll(host.log), host.manager.getFuture(AT)], [['0:c'], undefined]);
    assert.throws(() => host.manager.moves.begin(AT, '/b'), StateError);

    const other = await Host.start();
    other.append('a');
    await other.copyFirst();
    await other.manager.moves.settle(AT);
    other.storage.fail({ operation: 'rename', path: '/a/t-0', errno: 'EIO' });
    const log = other.manager.moves.maybeReplace(AT)!;
    other.append('b');
    await other.settle();
    assert.deepEqual([other.manager.get(AT), readAll(log)], [log, ['0:a', '1:b']]);
    assert.throws(() => other.manager.moves.begin(AT, '/a'), StateError);
    // The directory is back online, with the old log.
    assert.deepEqual(other.directories(), ['/a/t-0', '/b/t-0']);
    await other.restart();
    assert.deepEqual([readAll(other.log), other.directories()], [['0:a', '1:b'], ['/b/t-0']]);
  });
});

describe('a start after a crash at the end of a move', () => {
  /** Moves the log, writes another record, and renames its directories to what a power loss may have left. */
  async function crashWith(names: { readonly old: string; readonly moved: string }): Promise<Host> {
    const host = await Host.start();
    host.append('a', 'b');
    await host.copyFirst();
    const log = await host.finishMove();
    host.append('c');
    await host.manager.host.flushed(log);
    const old = namesIn(host.storage, '/a').find((name) => name.endsWith('-delete'))!;
    host.storage.detach();
    if (`/a/${old}` !== names.old) host.storage.rename(`/a/${old}`, names.old.replace('*', old));
    if (names.moved !== '/b/t-0') host.storage.rename('/b/t-0', names.moved);
    await host.open();
    return host;
  }
  const future = `/b/t-0.${'0'.repeat(32)}-future`;

  for (const names of [
    { old: '/a/t-0', moved: '/b/t-0' },
    { old: '/a/t-0', moved: future },
    { old: '/a/*', moved: future },
  ]) {
    test(`keeps the moved log: ${names.old} and ${names.moved.slice(0, 10)}`, async () => {
      const host = await crashWith(names);
      assert.deepEqual([readAll(host.log), host.directories()], [['0:a', '1:b', '2:c'], ['/b/t-0']]);
      assert.equal(host.manager.getFuture(AT), undefined);
    });
  }
});

/** Returns the offsets at which the log can be truncated without removing part of a batch. */
function batchEndsOf(log: PartitionLog): number[] {
  const ends: number[] = [];
  for (let startOffset = log.logStartOffset; ; ) {
    const { records } = log.read({ startOffset, maxBytes: 1, minOneMessage: true, upperBound: 'written' });
    if (records.byteLength === 0) return ends.length === 0 ? [startOffset] : ends;
    startOffset = new RecordBatch(records as Uint8Array).nextOffset;
    ends.push(startOffset);
  }
}

/** One log with random appends, truncations, deletions, moves, process crashes and power losses. */
class RandomMoves extends Host {
  readonly #random: Random;
  /** All written records by offset. */
  #values: string[] = [];
  #start = 0;
  /** The greatest log start offset so far. */
  #deletedEnd = 0;
  #leaderEpoch = 0;
  #checkpointedStart = 0;
  /** Records below this offset have been acknowledged. */
  #acknowledgedEnd = 0;
  /** Only a power loss may leave records of which the next start cannot tell that they are redundant. */
  #quarantined: string[] = [];

  constructor(seed: number) {
    super(seed);
    this.#random = seededRandom(seed + 1);
  }

  async run(): Promise<void> {
    this.config = { ...this.config, flushMessages: this.#random.int(2) === 0 ? 1 : Number.POSITIVE_INFINITY };
    await this.open();

    for (let i = 0; i < STEPS; i++) {
      await this.#pick([
        ...Array.from({ length: 6 }, () => () => this.#append()),
        ...Array.from({ length: 4 }, () => () => this.#copy()),
        ...Array.from({ length: 4 }, () => () => this.#replace()),
        () => this.#truncate(),
        () => this.#deleteRecords(),
        () => void this.log.deleteOldSegments(),
        () => this.#configure(),
        () => this.#checkpoint(),
        () => void this.manager.moves.delete(AT),
        () => void this.log.flush(),
        () => this.settle(),
        () => this.#crashProcess(),
        () => this.#losePower(),
      ])();

      this.#check();
    }
  }

  override async open(): Promise<void> {
    await super.open();
    // A power loss may have removed the log before anything was durable.
    this.manager.getOrCreate(AT, { topicId: TOPIC_ID, directory: '/a' });
    this.manager.host.listener = {
      onAppended: (log) => {
        if (log === this.log) this.#acknowledgedEnd = log.logEndOffset;
      },
    };
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items[this.#random.int(items.length)]!;
  }

  #append(): void {
    const values = Array.from(
      { length: 1 + this.#random.int(3) },
      (_, i) => `${this.#values.length + i}/${this.#leaderEpoch}`,
    );
    const { errorCode } = this.log.appendAsLeader(batchOf(values), { leaderEpoch: this.#leaderEpoch });
    assert.equal(errorCode, ErrorCode.NONE);
    this.#values.push(...values);
    if (this.#random.int(3) > 0) this.clock.runSoon();
  }

  async #copy(): Promise<void> {
    if (this.manager.getFuture(AT) === undefined) this.manager.moves.begin(AT, this.log.logDir === '/a' ? '/b' : '/a');
    const copying = this.manager.moves.copy(AT, 1 + this.#random.int(1000));
    if (this.#random.int(4) === 0) await this.#truncate();
    await copying;
  }

  async #replace(): Promise<void> {
    const future = this.manager.getFuture(AT);
    if (future === undefined || future.logEndOffset < this.log.logEndOffset) return;
    await this.manager.moves.settle(AT);
    this.manager.moves.maybeReplace(AT);
  }

  /**
   * Truncates the log, like a follower whose new leader has fewer records, and flushes it. Before that, a power loss
   * could undo the truncation.
   */
  async #truncate(): Promise<void> {
    const offset = this.#pick(batchEndsOf(this.log));
    this.log.truncateTo(offset);
    this.#values.length = Math.min(this.#values.length, offset);
    this.#acknowledgedEnd = Math.min(this.#acknowledgedEnd, offset);
    this.#deletedEnd = Math.min(this.#deletedEnd, offset);
    this.#leaderEpoch++;
    const future = this.manager.getFuture(AT);
    for (const log of future === undefined ? [this.log] : [this.log, future]) await this.manager.host.flushed(log);
  }

  #deleteRecords(): void {
    this.log.updateHighWatermark(this.log.logEndOffset);
    const offset = this.#start + this.#random.int(this.log.highWatermark - this.#start + 1);
    assert.equal(this.log.maybeIncrementLogStartOffset(offset), ErrorCode.NONE);
    this.#start = offset;
    this.#deletedEnd = Math.max(this.#deletedEnd, offset);
  }

  #configure(): void {
    this.config = { ...this.config, retentionMs: 1_000_000 + this.#random.int(1_000_000) };
    this.log.updateConfig(this.config);
  }

  async #checkpoint(): Promise<void> {
    await this.manager.checkpoint();
    this.#checkpointedStart = this.#start;
  }

  async #crashProcess(): Promise<void> {
    this.manager.host.writer.flushStaged();
    await this.restart();
    assert.equal(this.log.logEndOffset, this.#values.length, 'written records are kept after kill -9');
    this.#onRestart();
  }

  async #losePower(): Promise<void> {
    const { recoveryPoint } = this.log;
    // Records that were deleted before they were synced may be lost.
    const syncedEnd = recoveryPoint > this.#deletedEnd ? recoveryPoint : 0;
    const durableEnd = this.config.flushMessages === 1 ? this.#acknowledgedEnd : syncedEnd;
    this.storage.crash();
    await this.open();
    this.#quarantined = this.manager.quarantined().map(({ logDir, name }) => `${logDir}/${name}`);
    assert.ok(
      this.log.logEndOffset >= durableEnd,
      `${durableEnd} records were synced, ${this.log.logEndOffset} are left`,
    );
    const found = readAll(this.log).map((entry) => entry.split(':'));
    for (const [offset, value] of found)
      if (Number(offset) < durableEnd) assert.equal(value, this.#values[Number(offset)]);
    this.#values.length = Math.min(this.#values.length, this.log.logEndOffset);
    for (const [offset, value] of found) this.#values[Number(offset)] = value!;
    this.#onRestart();
  }

  #onRestart(): void {
    assert.ok(this.log.logStartOffset >= this.#checkpointedStart, 'deletions are kept once they are checkpointed');
    this.#start = this.log.logStartOffset;
    this.#acknowledgedEnd = Math.min(this.#acknowledgedEnd, this.#values.length);
    this.#leaderEpoch++;
  }

  #check(): void {
    const { log } = this;
    // After a crash, the copy may have a later start offset than the log had.
    assert.ok(log.logStartOffset >= this.#start && log.logStartOffset <= Math.max(this.#start, this.#deletedEnd));
    this.#start = log.logStartOffset;
    assert.equal(log.config, this.config);
    this.#checkRecords(log);
    const future = this.manager.getFuture(AT);
    if (future !== undefined) this.#checkRecords(future);
    assert.deepEqual(
      this.directories().sort(),
      [log.directory, ...(future === undefined ? [] : [future.directory]), ...this.#quarantined].sort(),
    );
  }

  /** Checks the records against the model. Deleted ones may reappear after a crash. */
  #checkRecords(log: PartitionLog): void {
    const entryAt = (offset: number): string => `${offset}:${this.#values[offset]}`;
    const found = new Set(readAll(log));
    for (const entry of found) assert.equal(entry, entryAt(Number.parseInt(entry, 10)));
    for (let offset = Math.max(log.logStartOffset, this.#deletedEnd); offset < log.logEndOffset; offset++) {
      assert.ok(found.has(entryAt(offset)), `offset ${offset} of ${log.directory} is lost`);
    }
  }
}

for (const seed of seeds(40)) {
  test(`matches the model with SEED=${seed}`, () => new RandomMoves(seed).run());
}
