/** Runs three JVM Kafka brokers and a controller, and adapts them to `AnyCluster` with a proxy. */
import assert from 'node:assert/strict';
import { Kafka } from '@skarab/client';
import { ApiKey, ErrorCode, type InitProducerIdResponse, newInitProducerIdRequest } from '@skarab/protocol';
import type { ClusterTestTopic, PartitionState } from '@skarab/testing';
import { ClusterWatch } from '../cluster/cluster-watch.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { ProcessCluster } from '../cluster/process-cluster.ts';
import { eventually } from '../eventually.ts';
import type { KafkaJvm } from '../kafka-jvm/jvm.ts';
import { RawClient } from '../raw-client/raw-client.ts';
import { type AnyCluster, CLUSTER_CONFIG, RACKS } from './any-cluster.ts';
import type { Outages, RequestFaults } from './any-faults.ts';
import { JvmKafka } from './jvm-kafka.ts';
import { FaultProxy } from './proxy/fault-proxy.ts';

const CONTROLLER_ID = 9;

/** Resolves once the group coordinator has loaded, because its topic cannot be created while a broker is down. */
export async function startJvmCluster(
  distribution: KafkaJvm,
  onEnd: (stop: () => Promise<void>) => void,
): Promise<ProcessCluster> {
  const processes = await ProcessCluster.start({
    nodes: [
      { id: CONTROLLER_ID, roles: 'controller', distribution },
      ...RACKS.map((rack, i) => ({
        id: i + 1,
        roles: 'broker' as const,
        distribution,
        properties: { 'broker.rack': rack },
      })),
    ],
    properties: {
      ...CLUSTER_CONFIG,
      'offsets.topic.num.partitions': '1',
      'broker.heartbeat.interval.ms': '200',
      // A killed broker can only register again after this time.
      'broker.session.timeout.ms': '3000',
    },
  });

  onEnd(() => processes.end());
  await using admin = new Kafka({ bootstrapServers: processes.bootstrapServers }).admin();
  await Promise.all([admin.listGroupOffsets('first'), ...processes.brokers.map(untilProducerIds)]);
  return processes;
}

/**
 * Waits until the broker has a block of producer IDs. Until then it rejects producers, for longer than kafkajs retries.
 */
async function untilProducerIds({ port }: NodeProcess): Promise<void> {
  using client = await RawClient.connect(port!);
  const request = newInitProducerIdRequest({ transactionalId: null });
  await eventually(async () => {
    const { errorCode } = await client.call<InitProducerIdResponse>(ApiKey.INIT_PRODUCER_ID, 4, request);
    assert.equal(errorCode, ErrorCode.NONE);
  });
}

export class JvmCluster extends JvmKafka implements AnyCluster, AsyncDisposable {
  readonly bootstrapServers: string;
  readonly faults: RequestFaults;
  readonly network: Outages;
  readonly #processes: ProcessCluster;
  readonly #proxy: FaultProxy;

  private constructor(processes: ProcessCluster, proxy: FaultProxy) {
    super(processes.bootstrapServers);
    this.bootstrapServers = processes.brokers.map(({ port }) => `127.0.0.1:${proxy.portFor(port!)}`).join();
    this.faults = proxy.faults;
    this.network = proxy.network;
    this.#processes = processes;
    this.#proxy = proxy;
  }

  static async open(processes: ProcessCluster): Promise<JvmCluster> {
    const targets = processes.brokers.map(({ id, port }) => ({ brokerId: id, port: port! }));
    return new JvmCluster(processes, await FaultProxy.start(targets));
  }

  /** Resolves once all brokers know the topic. */
  override async createTopic(topic: ClusterTestTopic): Promise<void> {
    await super.createTopic(topic);
    await this.untilInSync([topic.topic]);
  }

  async partitionState(topic: string, partition: number): Promise<PartitionState> {
    const watch = watchOf(topic, this.#processes.brokers);
    const { leaderId, replicas, isr } = await eventually(async () => {
      await watch.refresh();
      return watch.partitions.get(partition) ?? assert.fail(`no broker describes ${topic}-${partition}`);
    });
    return { leader: leaderId, replicas, isr };
  }

  /** Asks every broker, since some may not know yet that a replica has left. */
  async untilInSync(topics: readonly string[]): Promise<void> {
    for (const topic of topics)
      for (const broker of this.#processes.brokers)
        await eventually(async () => assert.ok(await watchOf(topic, [broker]).isInSync(), `${topic} is not in sync`));
  }

  kill(brokerId: number): Promise<void> {
    return this.#processes.node(brokerId).kill();
  }

  stop(brokerId: number): Promise<void> {
    return this.#processes.node(brokerId).stop();
  }

  async start(brokerId: number): Promise<void> {
    const broker = this.#processes.node(brokerId);
    await broker.start();
    await untilProducerIds(broker);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#proxy[Symbol.asyncDispose]();
  }
}

function watchOf(topic: string, brokers: readonly NodeProcess[]): ClusterWatch {
  return new ClusterWatch(topic, new Map(brokers.map(({ id, port }) => [id, port!])));
}
