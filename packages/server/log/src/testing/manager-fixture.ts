/**
 * A test fixture with a log manager on two in-memory log directories, `/a` and `/b`. It can simulate a crash of the
 * machine.
 */
import { Buffer } from 'node:buffer';
import { type StorageError, seededRandom } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { defaultLogConfig, type LogConfig } from '@skarab/config';
import { FaultyStorage } from '@skarab/storage/testing';
import { encodeMetaProperties } from '../core/meta-properties.ts';
import { LogManager } from '../host/log-manager.ts';
import type { LogManagerOptions } from '../host/log-manager-options.ts';
import { batchOf, START_MS } from './log-fixture.ts';

export const IDS = { a: '5L6g3nShT-eMCtK--X86sw', b: 'JXLYZ-GOTsmMHCIfpWTMOQ' };

export class ManagerFixture {
  readonly clock = new ManualClock(START_MS);
  readonly storage = new FaultyStorage(seededRandom(2), { nowMs: () => this.clock.nowMs() });
  readonly failures: string[] = [];
  config: LogConfig = defaultLogConfig;

  constructor() {
    for (const [name, directoryId] of Object.entries(IDS)) {
      this.storage.makeDirectory(`/${name}`);
      const meta = encodeMetaProperties({ version: 1, clusterId: 'c', nodeId: 1, directoryId }, 'now');
      this.storage.replaceFile(`/${name}/meta.properties`, meta);
    }
  }

  get options() {
    return {
      clock: this.clock,
      random: seededRandom(3),
      logDirs: ['/a'],
      configFor: () => this.config,
      tailCacheBytes: 0,
      onLogDirFailure: (logDir: string, error: StorageError) => this.failures.push(`${logDir} ${error.errno}`),
    };
  }

  async open(options: Partial<LogManagerOptions> = {}): Promise<LogManager> {
    const manager = await LogManager.open({ ...this.options, storage: this.storage.attach(), ...options });
    manager.start();
    return manager;
  }

  append(manager: LogManager, topic: string, partition: number, ...values: string[]): void {
    const log = manager.getOrCreate({ topic, partition });
    for (const value of values) log.appendAsLeader(batchOf([value]), { leaderEpoch: 0 });
    this.clock.runSoon();
  }

  text(path: string): string {
    return Buffer.from(this.storage.readFile(path) ?? []).toString();
  }

  /** Advances the clock, and waits for the work that this starts. */
  async pass(durationMs: number): Promise<void> {
    this.clock.advance(durationMs);
    await this.settle();
  }

  async settle(): Promise<void> {
    for (let i = 0; i < 20; i++) {
      this.clock.runSoon();
      await new Promise((resolve) => setImmediate(resolve));
    }
  }
}

export const at = (topic: string, partition = 0) => ({ topic, partition });
