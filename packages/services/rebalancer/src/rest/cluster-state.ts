/** Builds the response of the `kafka_cluster_state` endpoint. */
import type { Steps } from '@skarab/base';
import { type HttpResponse, text } from '@skarab/http';
import { type ClusterSnapshot, NO_BROKER, type PartitionState, type TopicState } from '../core/cluster/snapshot.ts';
import { withHeaders } from './responses.ts';

type Counts = Record<number, number>;
type Lists = Record<string, (readonly [TopicState, PartitionState])[]>;

/**
 * Builds the response. The per-broker counts cover all topics, but the partition lists include only the topics in
 * `listed`.
 */
export function* buildClusterStateResponse(
  snapshot: ClusterSnapshot,
  listed: ReadonlySet<string>,
  isVerbose: boolean,
): Steps<HttpResponse> {
  const byBroker = <Value>(read: (broker: ClusterSnapshot['brokers'][number]) => Value) =>
    Object.fromEntries(snapshot.brokers.map((broker) => [broker.id, read(broker)]));
  const [leaders, replicas, outOfSync, offline] = Array.from({ length: 4 }, () => byBroker(() => 0)) as [
    Counts,
    Counts,
    Counts,
    Counts,
  ];

  const lists: Lists = {
    offline: [],
    'with-offline-replicas': [],
    urp: [],
    'under-min-isr': [],
    ...(isVerbose && { other: [] }),
  };

  for (const topic of snapshot.topics) {
    for (const state of topic.partitions) {
      if (state.leader !== NO_BROKER) leaders[state.leader]!++;
      for (const id of state.replicas) {
        replicas[id]!++;
        if (!state.isr.includes(id)) outOfSync[id]!++;
        if (state.offline.includes(id)) offline[id]!++;
      }
      if (listed.has(topic.name)) for (const name of listsOf(topic, state)) lists[name]?.push([topic, state]);
    }
    yield;
  }

  const paths = (isOnline: boolean) =>
    byBroker(({ disks }) => disks.filter((disk) => disk.isOnline === isOnline).map(({ path }) => path));
  const brokerState = {
    LeaderCountByBrokerId: leaders,
    OutOfSyncCountByBrokerId: outOfSync,
    ReplicaCountByBrokerId: replicas,
    OfflineReplicaCountByBrokerId: offline,
    // Always false: KRaft brokers do not reveal which node is the active controller.
    IsController: byBroker(() => false),
    OnlineLogDirsByBrokerId: paths(true),
    OfflineLogDirsByBrokerId: paths(false),
    BrokerSetByBrokerId: {},
    Summary: summaryOf(snapshot, Object.values(replicas), Object.values(leaders)),
  };
  return withHeaders(text(200, pieces(brokerState, lists), 'application/json'));
}

function listsOf({ minInSyncReplicas }: TopicState, { leader, replicas, isr, offline }: PartitionState): string[] {
  const names = [
    ...(leader === NO_BROKER ? ['offline'] : isr.length < replicas.length ? ['urp'] : []),
    ...(offline.length > 0 ? ['with-offline-replicas'] : []),
    ...(isr.length < minInSyncReplicas ? ['under-min-isr'] : []),
  ];
  return names.length === 0 ? ['other'] : names;
}

function summaryOf(
  { brokers, topics }: ClusterSnapshot,
  replicas: readonly number[],
  leaders: readonly number[],
): object {
  const sum = (counts: readonly number[]): number => counts.reduce((total, count) => total + count, 0);
  const mean = (counts: readonly number[]): number => sum(counts) / counts.length;
  const deviation = (counts: readonly number[], middle = mean(counts)): number =>
    Math.sqrt(mean(counts.map((count) => (count - middle) ** 2)));

  return {
    Brokers: brokers.length,
    Topics: topics.length,
    Replicas: sum(replicas),
    Leaders: sum(leaders),
    AvgReplicationFactor: sum(replicas) / Math.max(1, sum(topics.map(({ partitions }) => partitions.length))),
    AvgReplicasPerBroker: mean(replicas),
    AvgLeadersPerBroker: mean(leaders),
    MaxReplicasPerBroker: Math.max(...replicas),
    MaxLeadersPerBroker: Math.max(...leaders),
    StdReplicasPerBroker: deviation(replicas),
    StdLeadersPerBroker: deviation(leaders),
  };
}

function* pieces(brokerState: object, lists: Lists): Generator<string> {
  yield `{"version":1,"KafkaBrokerState":${JSON.stringify(brokerState)},"KafkaPartitionState":{`;
  for (const [position, [name, list]] of Object.entries(lists).entries()) {
    yield `${position === 0 ? '' : ','}"${name}":[`;
    for (const [index, [topic, { partition, leader, replicas, isr, offline }]] of list.entries()) {
      const sync = {
        'in-sync': isr,
        'out-of-sync': replicas.filter((id) => !isr.includes(id)),
        'min-isr': topic.minInSyncReplicas,
      };
      yield (index === 0 ? '' : ',') +
        JSON.stringify({ topic: topic.name, partition, leader, replicas, offline, ...sync });
    }
    yield ']';
  }
  yield '}}';
}
