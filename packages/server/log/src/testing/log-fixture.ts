/**
 * An in-memory log with a manual clock, for the unit tests of this package.
 */
import { Buffer } from 'node:buffer';
import { type Clock, type StorageError, seededRandom, silentLogger, toBytes } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { defaultLogConfig, type LogConfig } from '@skarab/config';
import { type BatchOptions, batchAt, buildBatch, type SimpleRecord } from '@skarab/records';
import type { Storage } from '@skarab/storage';
import { MemoryStorage } from '@skarab/storage';
import type { LogSettings } from '../core/log-environment.ts';
import type { PartitionLog } from '../core/partition-log.ts';
import type { AppendOptions, AppendResult, ReadOptions } from '../core/results.ts';
import { LogHost } from '../host/log-host.ts';
import { type OpenLogOptions, openPartitionLogNow } from '../host/open-log.ts';

/** The initial time of a fixture. */
export const START_MS = 1_700_000_000_000;
/** The log directory of a fixture. */
export const LOG_DIR = '/data';

interface LogFixtureOptions extends Omit<OpenLogOptions, 'config'> {
  readonly config?: Partial<LogConfig>;
  readonly settings?: Partial<LogSettings>;
  readonly storage?: Storage;
  readonly clock?: ManualClock;
  readonly tailCacheBytes?: number;
}

/** A `LogHost` that records its events. */
export class LogFixture {
  readonly storage: Storage;
  readonly clock: ManualClock;
  readonly host: LogHost;
  /** One entry of the form `name:logEndOffset` for each call of `onAppended`. */
  readonly appended: string[] = [];
  readonly failures: { readonly logDir: string; readonly errno: string }[] = [];
  /** The message of each logged warning. */
  readonly warnings: string[] = [];
  readonly #options: LogFixtureOptions;

  constructor(options: LogFixtureOptions = {}) {
    this.#options = options;
    this.clock = options.clock ?? new ManualClock(START_MS);
    this.storage = options.storage ?? new MemoryStorage({ nowMs: () => this.clock.nowMs() });
    this.storage.makeDirectory(LOG_DIR);
    this.host = new LogHost({
      storage: this.storage,
      clock: this.clock as Clock,
      random: seededRandom(1),
      logger: { ...silentLogger, warn: (_fields, message) => this.warnings.push(message) },
      settings: { transactionPartitionVerificationEnable: false, ...options.settings },
      tailCacheBytes: options.tailCacheBytes ?? 0,
      listener: { onAppended: (log) => this.appended.push(`${log.name}:${log.logEndOffset}`) },
      onLogDirFailure: (logDir, error: StorageError) => this.failures.push({ logDir, errno: error.errno }),
    });
  }

  /** Opens the log `t-0`, or the one with the given name. */
  open(overrides: LogFixtureOptions = {}, name = 't-0'): PartitionLog {
    const { config, ...options } = { ...this.#options, ...overrides };
    return openPartitionLogNow(this.host, `${LOG_DIR}/${name}`, {
      ...options,
      config: { ...defaultLogConfig, ...config },
    });
  }

  /** Ends the event-loop turn, so that staged batches are written. */
  endTurn(): void {
    this.clock.runSoon();
  }

  /** Waits for pending promises of in-memory storage. */
  async settle(): Promise<void> {
    for (let i = 0; i < 10; i++) {
      this.clock.runSoon();
      await new Promise((resolve) => setImmediate(resolve));
    }
  }
}

/** Builds a producer batch of records with these values. */
export function batchOf(
  values: readonly string[],
  options: BatchOptions & { readonly timestamp?: number } = {},
): Uint8Array {
  const { timestamp = START_MS, ...batch } = options;
  const records: SimpleRecord[] = values.map((value) => ({
    timestamp,
    key: Buffer.from(`key-${value}`),
    value: Buffer.from(value),
  }));
  return buildBatch({ ...batch, records });
}

/** Appends records as the leader of epoch 0 and writes them. */
export function appendValues(
  fixture: LogFixture,
  log: PartitionLog,
  values: readonly string[],
  options: BatchOptions & { readonly timestamp?: number } = {},
  append: Partial<AppendOptions> = {},
): AppendResult {
  const result = log.appendAsLeader(batchOf(values, options), { leaderEpoch: 0, ...append });
  fixture.endTurn();
  return result;
}

/** Returns offset and value of each record in one read; an incomplete last batch is skipped. */
export function readValues(log: PartitionLog, options: Partial<ReadOptions> = {}): string[] {
  const { records } = log.read({
    startOffset: log.logStartOffset,
    maxBytes: 1_000_000,
    minOneMessage: true,
    upperBound: 'logEnd',
    ...options,
  });
  return valuesOf(toBytes(records));
}

/** Returns offset and value of each record of a log, read segment by segment. */
export function readAll(log: PartitionLog): string[] {
  const values: string[] = [];
  let offset = log.logStartOffset;
  for (;;) {
    const found = readValues(log, { startOffset: offset });
    if (found.length === 0) return values;
    values.push(...found);
    offset = Number(found.at(-1)!.split(':')[0]) + 1;
  }
}

/** Returns offset and value of each record in these batches. */
export function valuesOf(bytes: Uint8Array): string[] {
  const values: string[] = [];
  let position = 0;
  while (bytes.length - position >= 61) {
    const batch = batchAt(bytes, position);
    if (batch.sizeInBytes > bytes.length - position) break;
    for (const { offset, value } of batch.records()) {
      values.push(`${offset}:${batch.isControlBatch ? 'marker' : Buffer.from(value ?? []).toString()}`);
    }
    position += batch.sizeInBytes;
  }
  return values;
}

/** Returns the names in a directory. */
export function namesIn(storage: Storage, directory: string): string[] {
  return storage.list(directory).map((entry) => entry.name);
}
