/**
 * A simulated cluster with tiered storage, a store that fails on purpose, and the topic `orders`. Its requests call the
 * brokers directly.
 */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { type LogFields, type Logger, seededRandom, toBytes } from '@skarab/base';
import { ConfigResourceType } from '@skarab/config';
import { FaultyObjectStore } from '@skarab/object-store/testing';
import {
  type Api,
  alterPartitionReassignmentsApi,
  ErrorCode,
  type FetchRequest,
  fetchApi,
  incrementalAlterConfigsApi,
  listOffsetsApi,
  newAlterPartitionReassignmentsRequest,
  newFetchRequest,
  newFetchRequestFetchPartition,
  newIncrementalAlterConfigsRequest,
  newListOffsetsPartition,
  newListOffsetsRequest,
  newProduceRequest,
  produceApi,
} from '@skarab/protocol';
import { type BatchOptions, buildBatch } from '@skarab/records';
import { committedRecords } from '@skarab/sim/clients';
import { Simulation } from '../replication/simulation.ts';

/** Lets the only replica of a partition go online after a start although the store is unavailable. */
export const UNVERIFIED_START = { 'rsm.config.unverified.start.timeout.ms': '10000' };
export const TOPIC = 'orders';
/** The special timestamps of ListOffsets. */
export const [LATEST, EARLIEST, MAX_TIMESTAMP, EARLIEST_LOCAL, LATEST_TIERED, PENDING_UPLOAD] = [
  -1, -2, -3, -4, -5, -6,
];
/** With the default size of segments, each has this many records of `produce`. */
export const PER_SEGMENT = 5;

const PROPERTIES = {
  'rsm.config.url': 'file:///unused',
  'rsm.config.request.timeout.ms': '3000',
  'rsm.config.chunk.size': '4096',
  'rlmm.config.remote.log.metadata.topic.num.partitions': '2',
  'remote.log.manager.task.interval.ms': '100',
  'log.retention.check.interval.ms': '100',
};
const CONFIGS = { 'remote.storage.enable': 'true', 'internal.segment.bytes': '1024', 'local.retention.bytes': '0' };

type StringMap = Readonly<Record<string, string>>;

interface TieredClusterOptions {
  readonly brokers?: number;
  readonly properties?: StringMap;
  readonly configs?: StringMap;
  /** The brokers of each partition. Default: one partition on all brokers. */
  readonly replicas?: readonly (readonly number[])[];
}

export const valueAt = (offset: number, prefix = 'v'): string => `${prefix}${offset}`.padEnd(120, '.');
export const valuesUpTo = (end: number, start = 0, prefix = 'v'): string[] =>
  Array.from({ length: end - start }, (_, index) => valueAt(start + index, prefix));

export class TieredCluster {
  simulation!: Simulation;
  store!: FaultyObjectStore;
  /** The warnings and errors of all brokers. */
  readonly warnings: string[] = [];

  static async start(t: TestContext, options: TieredClusterOptions = {}): Promise<TieredCluster> {
    const { brokers = 1, replicas = [Array.from({ length: brokers }, (_, index) => index + 1)] } = options;
    const tiered = new TieredCluster();
    tiered.simulation = await Simulation.start({
      seed: 1,
      brokers,
      properties: { ...PROPERTIES, ...options.properties },
      more: ({ clock }) => {
        tiered.store = new FaultyObjectStore({ clock, random: seededRandom(2), timeoutMs: 3000 });
        return { objectStoreOf: () => tiered.store, logger: loggerInto(tiered.warnings) };
      },
    });
    t.after(() => tiered.run(tiered.cluster.close()));
    const configs = { ...CONFIGS, ...options.configs };
    await tiered.run(tiered.cluster.createTopic({ topic: TOPIC, partitions: -1, replicas, configs }));
    return tiered;
  }

  get cluster() {
    return this.simulation.cluster;
  }

  get leader(): number {
    return this.cluster.registration(TOPIC, 0)!.leader;
  }

  /** The keys of the segments' log objects. */
  get stored(): string[] {
    return [...this.store.memory.objects.keys()].filter((key) => key.endsWith('.log')).sort();
  }

  hasWarned(text: string): boolean {
    return this.warnings.some((line) => line.includes(text));
  }

  log(id = this.leader, partition = 0) {
    return this.cluster.broker(id).server.replicas.get(TOPIC, partition)!.log;
  }

  tiering(id = this.leader) {
    return this.cluster.broker(id).server.tiering!;
  }

  /** Returns the segments that a broker knows of the first partition. */
  segments(id = this.leader) {
    const partition = [...this.tiering(id).manager.partitions].find(({ at }) => at.topic === TOPIC);
    return [...(partition?.remote?.table.all() ?? [])];
  }

  run<Result>(work: Promise<Result>): Promise<Result> {
    return this.simulation.run(work);
  }

  until(condition: () => boolean, timeoutMs = 30_000): Promise<void> {
    return this.run(this.cluster.until(condition, timeoutMs));
  }

  /** Resolves once the records below `offset` are in remote storage only. */
  untilRemote(offset: number, id = this.leader): Promise<void> {
    return this.until(() => this.log(id).localStartOffset >= offset);
  }

  async call<Request extends object, Response extends object>(
    api: Api<Request, Response>,
    request: NoInfer<Request>,
    id = this.leader,
  ): Promise<Response> {
    return (await this.run(this.cluster.broker(id).server.localClient.call(api, request)))!;
  }

  /** Appends `count` batches of one record each. Their values follow from their offsets. */
  async produce(
    count: number,
    { prefix = 'v', partition = 0, timestampOf = (_: number) => this.simulation.clock.nowMs() } = {},
  ): Promise<void> {
    await this.untilServing();
    const start = this.log(this.leader, partition).logEndOffset;
    const batches = Array.from({ length: count }, (_, index) =>
      this.send([valueAt(start + index, prefix)], { partition, timestamp: timestampOf(start + index) }),
    );
    for (const { errorCode } of await this.run(Promise.all(batches))) assert.equal(errorCode, ErrorCode.NONE);
  }

  /** Sends one batch. The caller must let time pass. */
  async send(
    values: readonly string[],
    options: BatchOptions & { partition?: number; timestamp?: number; keys?: readonly (string | null)[] } = {},
  ) {
    const { partition: index = 0, keys = [], timestamp = this.simulation.clock.nowMs() } = options;
    const records = buildBatch({
      ...options,
      records: values.map((value, at) => ({
        key: keys[at] ? Buffer.from(keys[at]) : null,
        value: Buffer.from(value),
        timestamp,
      })),
    });
    const topicData = [{ name: TOPIC, topicId: this.#topicId(TOPIC), partitionData: [{ index, records }] }];
    const request = newProduceRequest({ acks: -1, timeoutMs: 10_000, topicData });
    const response = await this.cluster.broker(this.leader).server.localClient.call(produceApi, request);
    return response!.responses[0]!.partitionResponses[0]!;
  }

  /**
   * Fetches from the offsets of partitions, and returns their results with the records in memory. The caller must let
   * time pass.
   */
  async startFetch(offsets: Readonly<Record<number, number>>, fields: Partial<FetchRequest> = {}, id = this.leader) {
    const partitions = Object.entries(offsets).map(([partition, offset]) =>
      newFetchRequestFetchPartition({
        partition: Number(partition),
        fetchOffset: BigInt(offset),
        partitionMaxBytes: 600,
      }),
    );
    const topics = [{ topic: TOPIC, topicId: this.#topicId(TOPIC), partitions }];
    const request = newFetchRequest({ maxWaitMs: 100, minBytes: 1, topics, ...fields });
    const response = await this.cluster.broker(id).server.localClient.call(fetchApi, request);
    const results = response!.responses.flatMap((topic) => topic.partitions);
    return results.map((data) => ({ ...data, records: toBytes(data.records!) }));
  }

  async fetch(offset: number, fields: Partial<FetchRequest> = {}, id = this.leader) {
    return (await this.run(this.startFetch({ 0: offset }, fields, id)))[0]!;
  }

  /** Reads the committed values from an offset on, like a consumer. Fails on errors that are not retriable. */
  async consume(from = 0, id = this.leader): Promise<string[]> {
    await this.untilServing();
    const values: string[] = [];
    const deadlineMs = this.simulation.clock.monotonicMs() + 60_000;
    for (let offset = from; offset < this.log(id).lastStableOffset; ) {
      assert.ok(this.simulation.clock.monotonicMs() < deadlineMs, `stuck at offset ${offset}: ${this.warnings.at(-1)}`);
      const data = await this.fetch(offset, { isolationLevel: 1 }, id);
      if (data.errorCode === ErrorCode.KAFKA_STORAGE_ERROR) continue;
      assert.equal(data.errorCode, ErrorCode.NONE);
      const { records, nextOffset } = committedRecords(data, offset);
      values.push(...records.map(({ value }) => value));
      offset = nextOffset;
    }
    return values;
  }

  async listOffset(timestamp: number, timeoutMs = 0) {
    const partitions = [newListOffsetsPartition({ partitionIndex: 0, timestamp: BigInt(timestamp) })];
    const request = newListOffsetsRequest({ replicaId: -1, timeoutMs, topics: [{ name: TOPIC, partitions }] });
    const { errorCode, offset, leaderEpoch } = (await this.call(listOffsetsApi, request)).topics[0]!.partitions[0]!;
    return { errorCode, offset: Number(offset), leaderEpoch };
  }

  /** Returns the offsets for timestamps. */
  async offsets(...timestamps: number[]): Promise<number[]> {
    const offsets: number[] = [];
    for (const timestamp of timestamps) offsets.push((await this.listOffset(timestamp)).offset);
    return offsets;
  }

  /** Sets configurations of the topic, of all brokers, or of a named resource. */
  async alter(texts: StringMap, resourceType: number = ConfigResourceType.TOPIC, name = ''): Promise<void> {
    const configs = Object.entries(texts).map(([name, value]) => ({ name, value, configOperation: 0 }));
    const resourceName = resourceType === ConfigResourceType.TOPIC ? TOPIC : name;
    const request = newIncrementalAlterConfigsRequest({ resources: [{ resourceType, resourceName, configs }] });
    const { errorCode, errorMessage } = (await this.call(incrementalAlterConfigsApi, request)).responses[0]!;
    assert.equal(errorCode, ErrorCode.NONE, errorMessage ?? '');
  }

  /** Moves the first partition, and waits until that is done. */
  async reassign(replicas: number[]): Promise<void> {
    const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, replicas }] }];
    await this.call(alterPartitionReassignmentsApi, newAlterPartitionReassignmentsRequest({ topics }));
    await this.until(() => String(this.cluster.registration(TOPIC, 0)!.isr.toSorted()) === String(replicas.toSorted()));
    await this.until(() => this.cluster.broker(this.leader).server.replicas.get(TOPIC, 0)?.isLeader === true);
  }

  /** Starts a broker again after a kill, and waits until it is in sync. */
  async restart(id: number): Promise<void> {
    await this.run(this.cluster.broker(id).kill());
    await this.run(this.cluster.broker(id).start());
    await this.until(() => this.leader >= 0 && this.cluster.registration(TOPIC, 0)!.isr.includes(id));
    await this.untilServing();
  }

  /** After a start, a sole replica first compares its log with the metadata of its remote segments. */
  untilServing(): Promise<void> {
    return this.until(() => this.cluster.broker(this.leader).server.replicas.get(TOPIC, 0)?.isAwaitingHistory !== true);
  }

  #topicId(name: string): string {
    return this.cluster.controller.image.topics.byName.get(name)!.id;
  }
}

function loggerInto(lines: string[]): Logger {
  const keep = (fields: LogFields, message: string): void => void lines.push(`${message} ${JSON.stringify(fields)}`);
  const logger: Logger = { debug: () => {}, info: () => {}, warn: keep, error: keep, child: () => logger };
  return logger;
}
