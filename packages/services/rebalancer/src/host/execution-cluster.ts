/** Everything that an execution asks of a Kafka cluster. The model test replaces it with a simulated cluster. */
import type { KafkaError } from '@skarab/base';
import {
  alterConfigs,
  alterReassignments,
  describeConfigs,
  electLeaders,
  errorIn,
  listReassignments,
  type Outcomes,
  resourceName,
} from '@skarab/client/admin';
import { alterReplicaLogDirsApi } from '@skarab/protocol';
import type { ClusterSnapshot, TopicState } from '../core/cluster/snapshot.ts';
import type { ExecutionStep } from '../core/execution/execution.ts';
import type { Move } from '../core/proposal/proposal.ts';
import type { HostContext } from './context.ts';
import { readCluster, type Selection } from './read-cluster.ts';
import { readTopics } from './read-topics.ts';

/** A topic, a broker, or the brokers' defaults, whose name is empty. */
export interface Resource {
  readonly type: 'TOPIC' | 'BROKER';
  readonly name: string;
}

/** The values that are set on a resource itself. A value is null if the broker hides it. */
export type OwnConfigs = ReadonlyMap<string, string | null>;
export type ConfigChange = Parameters<typeof alterConfigs>[1][number];

/** Outcomes are keyed by `TOPIC-PARTITION`, or by `resourceName`. Each method can throw a `KafkaError`. */
export interface ExecutionCluster {
  read(selection?: Selection): Promise<ClusterSnapshot>;
  readTopics(names: readonly string[]): Promise<TopicState[]>;
  /** Returns the target replicas of all reassignments in progress, by `TOPIC-PARTITION`. */
  listReassignments(): Promise<Map<string, readonly number[]>>;
  describeConfigs(resources: readonly Resource[], configs: readonly string[]): Promise<Outcomes<OwnConfigs>>;
  alterConfigs(changes: readonly ConfigChange[], timeoutMs: number): Promise<Outcomes<true>>;
  reassign(targets: Parameters<typeof alterReassignments>[1], timeoutMs: number): Promise<Outcomes<true>>;
  elect(moves: readonly Move[], timeoutMs: number): Promise<Outcomes<unknown>>;
  alterLogDirs(brokerId: number, placements: ExecutionStep['placements'], timeoutMs: number): Promise<Outcomes<true>>;
}

export interface ExecutionContext extends Pick<HostContext, 'clock' | 'logger'> {
  readonly cluster: ExecutionCluster;
}

export function connectCluster(context: HostContext): ExecutionCluster {
  const { call } = context;
  return {
    read: (selection) => readCluster(context, selection),
    readTopics: (names) => readTopics(context, names),
    listReassignments: async () =>
      new Map(
        (await listReassignments(call())).map(({ topic, partition, replicas, removingReplicas }) => [
          `${topic}-${partition}`,
          replicas.filter((id) => !removingReplicas.includes(id)),
        ]),
      ),
    describeConfigs: (resources, configs) => describeOwnConfigs(context, resources, configs),
    alterConfigs: (changes, timeoutMs) => alterConfigs(call(timeoutMs), changes),
    reassign: (targets, timeoutMs) => alterReassignments(call(timeoutMs), targets),
    elect: (moves, timeoutMs) => electLeaders(call(timeoutMs), 'PREFERRED', moves),
    alterLogDirs: (brokerId, placements, timeoutMs) => alterLogDirs(call(timeoutMs), brokerId, placements),
  };
}

async function describeOwnConfigs(
  { call }: HostContext,
  resources: readonly Resource[],
  configs: readonly string[],
): Promise<Outcomes<OwnConfigs>> {
  const outcomes = await describeConfigs(
    call(),
    resources.map(({ type, name }) => ({ type, name, configs })),
  );

  return new Map(
    resources.map((resource): [string, OwnConfigs | KafkaError] => {
      const outcome = outcomes.get(resourceName(resource))!;
      if (outcome instanceof Error) return [resourceName(resource), outcome];
      const source = `DYNAMIC_${resource.name === '' ? 'DEFAULT_BROKER' : resource.type}_CONFIG`;
      const own = outcome.configs.filter((entry) => entry.source === source);
      return [resourceName(resource), new Map(own.map(({ name, value }) => [name, value]))];
    }),
  );
}

/**
 * Sends AlterReplicaLogDirs to one broker, and returns the errors by partition. REPLICA_NOT_AVAILABLE is no failure:
 * the broker remembers the directory until it gets the replica.
 */
async function alterLogDirs(
  access: ReturnType<HostContext['call']>,
  brokerId: number,
  placements: ExecutionStep['placements'],
): Promise<Map<string, KafkaError>> {
  const dirs = [...Map.groupBy(placements, ([, disk]) => disk.path)].map(([path, those]) => ({
    path,
    topics: [...Map.groupBy(those, ([move]) => move.topic)].map(([name, moves]) => ({
      name,
      partitions: moves.map(([move]) => move.partition),
    })),
  }));
  const { results } = await access.sendOnce(brokerId, alterReplicaLogDirsApi, { dirs });
  const errors = new Map<string, KafkaError>();

  for (const { topicName, partitions } of results) {
    for (const result of partitions) {
      const error = errorIn(result);
      if (error !== undefined && error.code !== 'REPLICA_NOT_AVAILABLE')
        errors.set(`${topicName}-${result.partitionIndex}`, error);
    }
  }

  return errors;
}
