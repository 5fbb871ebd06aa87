/**
 * One system under test: a node that tiers to its own distant store, and a second broker that is started when it is
 * needed.
 */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { cpuSecondsOf, type LineProcess, readCpu } from '@skarab/bench';
import { type Admin, Kafka, type OffsetSpec } from '@skarab/client';
import { DistantStore } from '@skarab/object-store/testing';
import { ApiKey, newProduceRequest, newTopicProduceData, type ProduceResponse } from '@skarab/protocol';
import { buildBatch } from '@skarab/records';
import type { NodeProcess } from '../../../harness/cluster/node-process.ts';
import { ProcessCluster } from '../../../harness/cluster/process-cluster.ts';
import type { Distribution } from '../../../harness/kafka-jvm/jvm.ts';
import { waitForTopics } from '../../../harness/raw-client/brokers.ts';
import { RawClient } from '../../../harness/raw-client/raw-client.ts';

export const MIB = 1 << 20;
export const RECORD_BYTES = 1024;
const RECORDS_PER_BATCH = 64;
const TIMEOUT_MS = 180_000;

const TIERING = {
  'remote.log.storage.system.enable': 'true',
  'remote.log.manager.task.interval.ms': '500',
  'log.retention.check.interval.ms': '500',
  'log.initial.task.delay.ms': '500',
  'log.segment.delete.delay.ms': '0',
  'offsets.topic.replication.factor': '1',
  'rlmm.config.remote.log.metadata.topic.replication.factor': '1',
  'rlmm.config.remote.log.metadata.topic.min.isr': '1',
};

export interface System {
  readonly distribution: Distribution;
  propertiesOf(store: DistantStore): Promise<Readonly<Record<string, string>>>;
}

/** @throws Error after three minutes. */
export async function waitFor(what: string, holds: () => Promise<boolean>, pollMs = 100): Promise<void> {
  for (const deadlineMs = Date.now() + TIMEOUT_MS; !(await holds()); await sleep(pollMs))
    assert.ok(Date.now() < deadlineMs, `timeout waiting for ${what}`);
}

export class Stage implements AsyncDisposable {
  readonly store: DistantStore;
  readonly cluster: ProcessCluster;
  readonly node: NodeProcess;
  readonly kafka: Kafka;
  readonly admin: Admin;
  readonly #driver: LineProcess;

  static async start({ distribution, propertiesOf }: System, driver: LineProcess): Promise<Stage> {
    const store = await DistantStore.start(50, 80e6);
    const nodes = [
      { id: 1, roles: 'broker,controller', distribution, properties: await propertiesOf(store) },
      { id: 2, roles: 'broker', distribution, properties: await propertiesOf(store) },
    ] as const;
    const stage = new Stage(store, await ProcessCluster.prepare({ nodes, properties: TIERING }), driver);
    await stage.node.start();
    return stage;
  }

  private constructor(store: DistantStore, cluster: ProcessCluster, driver: LineProcess) {
    this.store = store;
    this.cluster = cluster;
    this.#driver = driver;
    this.node = cluster.node(1);
    this.kafka = new Kafka({ bootstrapServers: `127.0.0.1:${this.node.port}` });
    this.admin = this.kafka.admin();
  }

  get cpuSeconds(): number {
    return cpuSecondsOf(this.node.pid!)!;
  }

  /** The CPU time of the event loop. Only Skarab's is meaningful. */
  get eventLoopSeconds(): number {
    return readCpu(this.node.pid!).secondsByThread.get(this.node.pid!)!;
  }

  /** Runs a load of the official Java clients on the only partition of a topic. */
  load(name: string, topic: string, options: Readonly<Record<string, number | boolean>>) {
    const common = { bootstrap: `127.0.0.1:${this.node.port}`, topic, partitions: 1, size: RECORD_BYTES };
    return this.#driver.run(name, { ...common, ...options }, TIMEOUT_MS);
  }

  /** Creates a topic that is not tiered yet, with closed segments and a few records more. */
  async fill(name: string, segmentCount: number, segmentBytes: number): Promise<void> {
    await this.admin.createTopics({ name, assignment: [[1]], configs: { 'segment.bytes': segmentBytes } });
    using client = await RawClient.connect(this.node.port!);
    await waitForTopics(client, { [name]: 1 });
    const record = { timestamp: Date.now(), key: null, value: randomBytes(RECORD_BYTES) };
    const records = buildBatch({ records: Array.from({ length: RECORDS_PER_BATCH }, () => record) });
    const topicData = [newTopicProduceData({ name, partitionData: [{ index: 0, records }] })];
    const request = newProduceRequest({ acks: -1, timeoutMs: TIMEOUT_MS, topicData });
    let left = (segmentCount * segmentBytes) / RECORD_BYTES / RECORDS_PER_BATCH;
    const send = async (): Promise<void> => {
      while (left-- > 0) {
        const { responses } = await client.call<ProduceResponse>(ApiKey.PRODUCE, 12, request, TIMEOUT_MS);
        assert.equal(responses[0]!.partitionResponses[0]!.errorCode, 0);
      }
    };
    await Promise.all(Array.from({ length: 8 }, send));
  }

  configure(topics: readonly string[], set: Readonly<Record<string, number | boolean>>): Promise<unknown> {
    return this.admin.alterConfigs(topics.map((name) => ({ type: 'TOPIC' as const, name, set })));
  }

  /**
   * Waits until an offset of a topic has passed the last closed segment, after which fewer than 4% of the records
   * follow.
   */
  async waitForEnd(topic: string, at: OffsetSpec): Promise<void> {
    const offset = async (at: OffsetSpec) => (await this.admin.listOffsets({ topic, partition: 0, at })).offset;
    const end = await offset('latest');
    await waitFor(`the offset ${at} of ${topic}`, async () => (await offset(at)) > 0.96 * end);
  }

  /** Leaves only the active segments on disk. */
  async moveToStore(topics: readonly string[]): Promise<void> {
    await this.configure(topics, { 'remote.storage.enable': true, 'local.retention.bytes': 1 });
    for (const topic of topics) await this.waitForEnd(topic, 'earliest-local');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.admin.close();
    await this.cluster.end();
    this.store[Symbol.dispose]();
  }
}
