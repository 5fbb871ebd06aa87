/**
 * A key-value store with compare-and-set writes, in a compacted topic with one partition. It lets several rebalancers
 * share state without overwriting each other.
 *
 * Kafka has no conditional append. So each record contains the offset at which its writer expects it to land, and
 * readers ignore a record that has any other offset.
 *
 * For example, rebalancers A and B both read the topic to its end at offset 7, see a free lease, and append a claim
 * with `at: 7`. A's record lands at offset 7, and is valid. B's lands at 8, and is ignored. B then reads again, and
 * sees that A holds the lease.
 *
 * The record keys are `NAME@WRITER`. With a shared key, compaction would keep B's ignored record and delete A's valid
 * one.
 */
import { ConcurrencyLimit, KafkaError, parseVersioned, withDeadline } from '@skarab/base';
import type { ConsumerRecord } from '@skarab/client';
import { prepareTopic, TopicLog } from '@skarab/service';
import type { HostContext } from './context.ts';

interface Entry {
  readonly key: string;
  readonly offset: number;
  readonly json: string;
}

export const STATE_TOPIC_CONFIGS = {
  'cleanup.policy': 'compact',
  // Keep the topic writable with only one in-sync replica, because the rebalancer is needed most when brokers are dead.
  'min.insync.replicas': '1',
  'min.compaction.lag.ms': '3600000',
  'segment.bytes': '16777216',
};

const CHECK_REPLICAS = 'Check its leader and ISR with kafka-topics.sh --describe, and read the logs of those brokers';
const MAX_ATTEMPTS = 20;
const READ_TIMEOUT_MS = 10_000;

export class StateStore {
  /** A random ID that distinguishes this store's records from those of other writers. */
  readonly writer: string;
  readonly #context: HostContext;
  readonly #log: TopicLog;
  readonly #entries = new Map<string, Entry>();
  /** All record keys in the topic, including those of ignored records. */
  readonly #keys = new Set<string>();
  /** The offset of the latest valid record for each of this writer's keys. */
  readonly #validOffsets = new Map<string, number>();
  readonly #writes = new ConcurrencyLimit(1);

  /**
   * Opens the store, and reads its topic to the end.
   *
   * @throws KafkaError
   */
  static async open(context: HostContext, name: string): Promise<StateStore> {
    await using admin = context.kafka.admin({ defaultApiTimeoutMs: READ_TIMEOUT_MS });
    const own = { name, partitions: 1, configs: STATE_TOPIC_CONFIGS, isOrdered: true, from: 'earliest' } as const;
    const store = new StateStore(context, await prepareTopic(admin, own, context.clock));
    await store.refresh().catch(async (error: unknown) => {
      await store.close();
      throw error;
    });
    return store;
  }

  private constructor(context: HostContext, topic: ConstructorParameters<typeof TopicLog>[0]) {
    this.#context = context;
    this.writer = Buffer.from(context.random.bytes(9)).toString('base64url');
    this.#log = new TopicLog(topic, { ...context, failsOnLoss: true, apply: (record) => this.#apply(record) });
  }

  get isUsable(): boolean {
    return this.#log.isUsable;
  }

  get<Value>(name: string): Value | undefined {
    const entry = this.#entries.get(name);
    return entry && JSON.parse(entry.json).value;
  }

  /** Returns the offset of the name's latest valid record, which rises with every write, or -1 if there is none. */
  versionOf(name: string): number {
    return this.#entries.get(name)?.offset ?? -1;
  }

  /**
   * Catches up with everything that was written before the call, and resolves with the topic's end offset.
   *
   * @throws KafkaError
   */
  async refresh(): Promise<number> {
    const end = await withDeadline(this.#context.clock, READ_TIMEOUT_MS, this.#log.endOf(0), (): never => {
      throw this.#unavailable(`has no leader that responds. ${CHECK_REPLICAS}`);
    });
    if (!(await this.#log.reaches(0, end, READ_TIMEOUT_MS)))
      throw this.#unavailable(`cannot be read. ${CHECK_REPLICAS}`);
    return end;
  }

  /**
   * Writes a value, and retries if another writer got in between. `check` runs before each attempt with the store up to
   * date, and can throw to prevent the write.
   *
   * @throws KafkaError
   * @throws the errors of `check`.
   */
  put(name: string, value: unknown, check: () => void = () => {}): Promise<void> {
    return this.#writes.run(async () => {
      const key = `${name}@${this.writer}`;
      for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
        const at = await this.refresh();
        check();
        await this.#log.append(0, key, JSON.stringify({ at, value })).catch((cause: unknown) => {
          if (!(cause instanceof KafkaError && cause.retriable)) throw cause;
          throw this.#unavailable(`does not acknowledge writes (${cause.code}). ${CHECK_REPLICAS}`, cause);
        });
        await this.refresh();
        if (this.#validOffsets.get(key) === at) return;
      }
      throw this.#unavailable('is being written by others all the time');
    });
  }

  /**
   * Writes tombstones for superseded and ignored records, and for the names that `isObsolete` selects. Only the lease
   * holder may call it.
   *
   * @throws KafkaError
   */
  deleteObsolete(isObsolete: (name: string) => boolean): Promise<void> {
    return this.#writes.run(async () => {
      const garbage = [...this.#keys].filter(
        (key) => isObsolete(nameIn(key)) || this.#entries.get(nameIn(key))?.key !== key,
      );
      await Promise.all(garbage.map((key) => this.#log.append(0, key, null)));
    });
  }

  close(): Promise<void> {
    return this.#log.close();
  }

  #apply({ key, value, offset }: ConsumerRecord<string, string>): void {
    if (key === null) return;
    const name = nameIn(key);
    if (value === null) {
      this.#keys.delete(key);
      this.#validOffsets.delete(key);
      // Apply a tombstone only if it is for a part of a proposal, whose name contains a slash. Any other key may have
      // been written again since it was selected for deletion.
      if (name.includes('/') && this.#entries.get(name)?.key === key) this.#entries.delete(name);
      return;
    }
    parseVersioned('rebalancer-state', value, `the topic ${this.#log.topic}`);
    this.#keys.add(key);
    if (!value.startsWith(`{"at":${offset},`)) return;
    this.#entries.set(name, { key, offset, json: value });
    if (key.endsWith(this.writer)) this.#validOffsets.set(key, offset);
  }

  #unavailable(what: string, cause?: unknown): KafkaError {
    const message = `The rebalancer's state topic ${this.#log.topic} ${what}`;
    return new KafkaError('STATE_UNAVAILABLE', message, { retriable: true, cause });
  }
}

const nameIn = (key: string): string => key.slice(0, key.lastIndexOf('@'));
