/**
 * Compaction in threads, with files on disk.
 */
import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { mkdtempSync, readdirSync, rmSync, statSync, utimesSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, type TestContext, test } from 'node:test';
import { type Logger, StorageError, seededRandom, silentLogger, systemClock } from '@skarab/base';
import { defaultLogConfig } from '@skarab/config';
import { buildBatch } from '@skarab/records';
import { DiskStorage } from '@skarab/storage';
import { defaultCleanerSettings } from '../src/core/cleaner/cleaner-settings.ts';
import { LogCleaner } from '../src/host/cleaner/log-cleaner.ts';
import { LoopRunner } from '../src/host/cleaner/loop-runner.ts';
import type { CleaningRunner, CommitCleaned } from '../src/host/cleaner/run-cleaning.ts';
import { ThreadRunner, type ThreadRunnerOptions } from '../src/host/cleaner/thread-runner.ts';
import { LogHost, openPartitionLogNow, type PartitionLog } from '../src/index.ts';
import { batchesOf, recordsOf } from './cleaner-view.ts';

const root = mkdtempSync(join(tmpdir(), 'skarab-cleaner-'));
after(() => rmSync(root, { recursive: true, force: true }));

const neverOnLoop: CleaningRunner = {
  run: () => assert.fail('cleaned on the event loop'),
  close: async () => {},
};

/** Creates a log on disk with three segments, the first two of which have many values for few keys. */
async function logOnDisk(): Promise<{ log: PartitionLog; host: LogHost; logDir: string }> {
  const logDir = mkdtempSync(join(root, 'data-'));
  const host = new LogHost({ storage: new DiskStorage(), clock: systemClock, random: seededRandom(1) });
  const config = { ...defaultLogConfig, compact: true, delete: false, segmentBytes: 200_000 };
  const log = openPartitionLogNow(host, `${logDir}/t-0`, { config });
  for (let i = 0; log.segmentCount < 3; i++) {
    const records = Array.from({ length: 10 }, (_, j) => ({
      timestamp: Date.now(),
      key: Buffer.from(`key ${(10 * i + j) % 100}`),
      value: Buffer.from(`value ${i} ${j} `.repeat(50)),
    }));
    log.appendAsLeader(buildBatch({ records, compression: i % 2 === 0 ? 'none' : 'lz4' }), { leaderEpoch: 0 });
    host.writer.flushStaged();
  }
  log.updateHighWatermark(log.logEndOffset);
  return { log, host, logDir };
}

function cleanerOf(
  { log, host, logDir }: Awaited<ReturnType<typeof logOnDisk>>,
  runner: CleaningRunner,
  logger: Logger = silentLogger,
): LogCleaner {
  return new LogCleaner(
    {
      clock: systemClock,
      storage: host.storage,
      logger,
      logs: () => [log],
      onlineDirectories: () => [logDir],
      onStorageError: (dir, error) => host.onStorageError(dir, error),
    },
    { settings: defaultCleanerSettings, runner },
  );
}

function threadRunner(t: TestContext, options: Partial<ThreadRunnerOptions> = {}): ThreadRunner {
  const runner = new ThreadRunner({ loop: neverOnLoop, logger: silentLogger, minBytes: 0, ...options });
  t.after(() => runner.close());
  return runner;
}

test('a thread produces the same log as the event loop, and can clean another log afterwards', async (t) => {
  const runner = threadRunner(t);
  const seen: unknown[] = [];

  for (const by of [runner, runner, new LoopRunner(new DiskStorage(), systemClock)]) {
    const made = await logOnDisk();
    const { log, logDir } = made;
    for (const segment of log.state.segments.all()) utimesSync(segment.log.path, 1_600_000_000, 1_600_000_000);
    const cleaner = cleanerOf(made, by);
    assert.equal(await cleaner.cleanDirtiest(), true);

    const records = recordsOf(batchesOf(log)).map(({ offset, key, value }) => [offset, key, value]);
    const first = log.state.segments.first!;
    seen.push([records, log.segmentBaseOffsets, first.size, first.offsetIndex.sizeInBytes]);
    assert.equal(statSync(first.log.path).mtimeMs, 1_600_000_000_000);
    assert.deepEqual(
      readdirSync(`${logDir}/t-0`).filter((name) => /cleaned|swap/.test(name)),
      [],
    );
    await cleaner.stop();
  }

  assert.deepEqual(seen[0], seen[2]);
  assert.deepEqual(seen[1], seen[2]);
});

test('a thread stops when its cleaning is cancelled', async (t) => {
  const made = await logOnDisk();
  const runner = threadRunner(t);
  const stopping: CleaningRunner = {
    run: (task, commit, signal) => {
      const commitTooLate: CommitCleaned = (cleaned) => {
        void cleaner.abortCleaning(made.log.topicPartition);
        return commit(cleaned);
      };
      return runner.run(task, commitTooLate, signal);
    },
    close: () => runner.close(),
  };

  const cleaner = cleanerOf(made, stopping);
  const before = made.log.segmentBaseOffsets;
  assert.equal(await cleaner.cleanDirtiest(), false);
  assert.deepEqual(made.log.segmentBaseOffsets, before);
  assert.deepEqual(
    readdirSync(`${made.logDir}/t-0`).filter((name) => /cleaned|swap/.test(name)),
    [],
  );
});

test('errors in a thread keep their type and details', async (t) => {
  const runner = threadRunner(t);

  const failureOf = async (spoil: (log: PartitionLog) => void, wrap?: CommitCleaned): Promise<unknown> => {
    const made = await logOnDisk();
    let failure: unknown;
    const spoiled: CleaningRunner = {
      run: async (task, commit, signal) => {
        spoil(made.log);
        return runner.run(task, wrap ?? commit, signal).catch((error: unknown) => {
          failure = error;
          throw error;
        });
      },
      close: async () => {},
    };
    assert.equal(await cleanerOf(made, spoiled).cleanDirtiest(), false);
    return failure;
  };

  const missing = await failureOf((log) => rmSync(log.state.segments.first!.log.path));
  assert.ok(missing instanceof StorageError && missing.errno === 'ENOENT');
  const damaged = await failureOf(({ state }) => state.segments.first!.log.write([Buffer.from('damage')], 100));
  assert.match(String(damaged), /CorruptDataError: Record is corrupt/);

  const rejected = await failureOf(
    () => {},
    () => Promise.reject(new StorageError('/data', 'EROFS', 'read only')),
  );
  assert.ok(rejected instanceof StorageError && rejected.errno === 'EROFS');
});

test('cleans on the event loop if no thread can be started, and for small logs', async (t) => {
  const warnings: string[] = [];
  const logger: Logger = { ...silentLogger, warn: (_fields, message) => void warnings.push(message) };
  const missing = 'no-such-thread';
  for (const options of [{ entry: missing }, { entry: missing, minBytes: 10_000_000 }]) {
    const made = await logOnDisk();
    const loop = new LoopRunner(made.host.storage, systemClock);
    const cleaner = cleanerOf(made, threadRunner(t, { loop, logger, ...options }));
    assert.equal(await cleaner.cleanDirtiest(), true);
  }
  assert.deepEqual(warnings, ['cannot start a cleaner thread, cleaning logs on the event loop']);
});

test('cleans a small log in a thread if one of its batches would block the event loop', async (t) => {
  const made = await logOnDisk();
  const { log, host } = made;
  const records = [{ timestamp: Date.now(), key: Buffer.from('large'), value: Buffer.alloc(20_000_000) }];
  log.appendAsLeader(buildBatch({ records, compression: 'zstd' }), { leaderEpoch: 0 });
  host.writer.flushStaged();
  log.roll();
  log.updateHighWatermark(log.logEndOffset);

  const sizes: number[] = [];
  const storage = new LoopRunner(host.storage, systemClock);
  const loop: CleaningRunner = {
    run: (task, commit, signal) => {
      sizes.push(task.limits.batchBytes);
      return storage.run(task, commit, signal);
    },
    close: async () => {},
  };

  const cleaner = cleanerOf(made, threadRunner(t, { loop, minBytes: 10_000_000 }));
  assert.equal(await cleaner.cleanDirtiest(), true);
  assert.deepEqual(sizes, [2 * 1024 * 1024], 'the event loop has tried it within its limit');
  assert.ok(recordsOf(batchesOf(log)).some(({ key }) => key === 'large'));
  await cleaner.stop();
});
