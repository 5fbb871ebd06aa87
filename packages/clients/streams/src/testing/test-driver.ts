import { Buffer } from 'node:buffer';
import { type Duration, durationMs, StateError } from '@skarab/base';
import type { Serde, Topic } from '@skarab/client';
import { partitionForKey } from '@skarab/records';
import { bytesOf, type Field } from '../core/formats/fields.ts';
import { storeReader } from '../core/state/store-reader.ts';
import type { Store } from '../core/state/store-types.ts';
import { serializePartitionKey } from '../core/state/windowed-entries.ts';
import type { ErrorHandler, Header, TaskEvent } from '../core/task/task-ports.ts';
import type { Topology } from '../dsl/topology.ts';
import { TestTaskRunner } from './test-task-runner.ts';

/** The options of a `TestDriver`. */
export interface TestDriverOptions {
  /** The prefix of internal topics. Default: `test`. */
  readonly applicationId?: string | undefined;
  /**
   * The partition count of every topic, and so the number of tasks per subtopology. Use more than one to test that
   * repartitioning is correct. Default: 1.
   */
  readonly partitions?: number | undefined;
  /** Where the clock starts, in milliseconds since the epoch. Default: 0. */
  readonly now?: number | undefined;
  /**
   * The size of each task's record caches. They are flushed after each input record, so they merge only the updates
   * that one record causes. Default: 0.
   */
  readonly cacheBytes?: number | undefined;
  /**
   * The error handler for records that fail. By default, a record is skipped if `deadLetters` is set. Otherwise, `send`
   * rejects with the error.
   */
  readonly onError?: ErrorHandler | undefined;
  /** The dead letter queue (DLQ) topic for skipped records. */
  readonly deadLetters?: string | undefined;
}

/** An input record for `TestDriver.send`. */
export interface TestInput<Key, Value> {
  /** The record's key. Default: null. */
  readonly key?: Key | null | undefined;
  /** The record's value. Null is a tombstone. */
  readonly value: Value | null;
  /** The timestamp in milliseconds since the epoch. Default: the driver's clock. */
  readonly timestamp?: number | undefined;
  /** The record's headers by name. Default: none. */
  readonly headers?: Readonly<Record<string, string | Uint8Array | null>> | undefined;
  /** The input partition. Default: the one that the key hashes to, or 0 without a key. */
  readonly partition?: number | undefined;
}

/** An output record that `TestDriver.read` returns. */
export interface TestOutput<Key, Value> {
  /** The deserialized key, or null if the record has none. */
  readonly key: Key | null;
  /** The deserialized value. Null is a tombstone. */
  readonly value: Value | null;
  /** The timestamp in milliseconds since the epoch. */
  readonly timestamp: number;
  /** The record's headers, in their original order. */
  readonly headers: readonly Header[];
  /** The partition that the record was written to. */
  readonly partition: number;
}

/**
 * Runs a topology without a broker. State is kept in memory, and the clock moves only when you call `advance`. The
 * driver runs the same tasks as `startStreams`, and commits after each record.
 *
 * @example
 * await using driver = new TestDriver(app);
 * await driver.send(lines, { value: 'to be or not to be' });
 * assert.equal(driver.query(words.store).get('be'), 2);
 */
export class TestDriver {
  readonly #tasks: TestTaskRunner;
  readonly #partitions: number;
  /** How many records of each topic `read` has returned. */
  readonly #readCounts = new Map<string, number>();
  #wakeUp = Promise.withResolvers<void>();
  #isClosed = false;

  /**
   * Starts the tasks.
   *
   * @throws StreamsError if the topology is empty, or if its names collide.
   */
  constructor(topology: Topology, options: TestDriverOptions = {}) {
    const { applicationId = 'test', partitions = 1, now = 0, cacheBytes = 0, onError, deadLetters } = options;
    const settings = {
      cacheBytes,
      maxQueuedRecords: 1000,
      maxIdleMs: 0,
      partitionIdleMs: 0,
      isSequential: true,
      onError,
      deadLetters,
    };
    this.#partitions = partitions;
    this.#tasks = new TestTaskRunner(topology.plan(applicationId), partitions, settings);
    this.#tasks.nowMs = now;
    this.#tasks.onWake = () => this.#wake();
    this.#tasks.start();
    this.#tasks.run();
  }

  /** The time of the driver's clock, in milliseconds since the epoch. */
  get now(): number {
    return this.#tasks.nowMs;
  }

  /** All events so far: one for each dropped record, with the reason. */
  get events(): readonly TaskEvent[] {
    return this.#tasks.events;
  }

  /**
   * Writes records to an input topic, and resolves when they are fully processed.
   *
   * @throws StreamsError if a record fails.
   */
  async send<Key, Value>(
    topic: Topic<Key, Value>,
    ...records: readonly NoInfer<TestInput<Key, Value>>[]
  ): Promise<void> {
    this.#checkOpen();
    if (!this.#tasks.reads(topic.name)) throw new StateError(`the topology does not read the topic ${topic.name}`);

    for (const { key = null, value, timestamp = this.now, headers: given = {}, partition } of records) {
      const headers: Header[] = Object.entries(given).map(([name, field]) => ({
        key: name,
        value: field === null ? null : Buffer.from(field),
      }));

      const serialize = async <T>(serde: Serde<T>, field: T | null, isKey: boolean): Promise<Field | null> => {
        const result = field === null ? null : await serde.serialize(field, { topic: topic.name, isKey });
        if (result === null || typeof result === 'string' || result instanceof Uint8Array) return result;
        headers.push(...result.headers);
        return result.field;
      };

      const fields = { key: await serialize(topic.key, key, true), value: await serialize(topic.value, value, false) };
      for (const [serde, field, isKey] of [
        [topic.key, fields.key, true],
        [topic.value, fields.value, false],
      ] as const)
        if (field !== null)
          await serde.prepare?.(bytesOf(field), { topic: topic.name, isKey }, { header: () => undefined });

      this.#tasks.append({ topic: topic.name, partition, partitionKey: undefined, ...fields, headers, timestamp });
      await this.#settle();
    }
  }

  /**
   * Returns the topic's records that have not been read yet, in the order in which they were written. Internal topics
   * can be read, too.
   *
   * @throws StateError for a topic that the topology does not have.
   */
  read<Key, Value>(topic: Topic<Key, Value>): TestOutput<Key, Value>[] {
    if (!this.#tasks.knows(topic.name)) throw new StateError(`the topology does not write the topic ${topic.name}`);
    const log = this.#tasks.logs.get(topic.name) ?? [];
    const unread = log.slice(this.#readCounts.get(topic.name) ?? 0);
    this.#readCounts.set(topic.name, log.length);
    return unread.map(({ keyBytes, valueBytes, timestamp, headers, partition }) => {
      const record = { header: (name: string) => headers.findLast(({ key }) => key === name)?.value };
      const key = keyBytes && topic.key.deserialize(keyBytes, { topic: topic.name, isKey: true }, record);
      const value = valueBytes && topic.value.deserialize(valueBytes, { topic: topic.name, isKey: false }, record);
      return { key, value, timestamp, headers, partition };
    });
  }

  /**
   * Advances the wall clock, which drives `clock` timers, `mapAsync` timeouts and `closeIdleAfter`. To advance stream
   * time, send a record.
   */
  async advance(duration: Duration): Promise<void> {
    this.#checkOpen();
    this.#tasks.nowMs += durationMs(duration);
    this.#wake();
    await this.#settle();
  }

  /**
   * Returns a reader for a store or a table. With several partitions, a key lookup reads the partition that the key
   * hashes to, and `entries` goes through one partition after the other.
   */
  query<Reader>({ name }: Store<Reader, unknown>): Reader {
    const { subtopologies, globalStores } = this.#tasks.plan;
    const plan = [...subtopologies.flatMap(({ stores }) => stores), ...globalStores].find((each) => each.name === name);
    if (plan === undefined)
      throw new StateError(
        `no processor uses the store ${name}; for a table, take its store before you create the driver`,
      );

    const partitions = globalStores.includes(plan)
      ? [undefined]
      : Array.from({ length: this.#partitions }, (_, partition) => partition);

    const call = (partition: number | undefined, method: string, args: unknown[]) =>
      (
        storeReader(plan, this.#tasks.store(plan, partition)) as unknown as Record<
          string,
          (...args: unknown[]) => Iterable<unknown>
        >
      )[method]!(...args);

    const byKey =
      (method: string) =>
      (...args: unknown[]) => {
        const key = serializePartitionKey(
          plan,
          subtopologies.find(({ stores }) => stores.includes(plan)),
          args[0],
          method === 'windows',
        );
        return call(partitions[partitionForKey(key, partitions.length)], method, args);
      };

    const entries = (range: unknown) => partitions.flatMap((partition) => [...call(partition, 'entries', [range])]);
    return { get: byKey('get'), windows: byKey('windows'), entries } as Reader;
  }

  /**
   * Simulates a move to another machine: discards all local state, and restores it from the changelogs and the
   * committed offsets.
   */
  async restart(): Promise<void> {
    this.#checkOpen();
    this.#tasks.start();
    await this.#settle();
  }

  /** Closes the tasks and aborts pending `mapAsync` calls. `read` still works afterwards. */
  close(): void {
    this.#isClosed = true;
    this.#tasks.close();
    this.#wake();
  }

  /** Calls `close`. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.close();
  }

  async #settle(): Promise<void> {
    while (!this.#isClosed && !this.#tasks.run()) await this.#wakeUp.promise;
  }

  #wake(): void {
    this.#wakeUp.resolve();
    this.#wakeUp = Promise.withResolvers();
  }

  #checkOpen(): void {
    if (this.#isClosed) throw new StateError('the test driver is closed');
  }
}
