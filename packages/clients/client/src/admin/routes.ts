/**
 * Routes requests to the responsible node: a partition's leader, the coordinator of a group or transactional ID, or the
 * controller.
 *
 * Source: org.apache.kafka.clients.admin.internals.PartitionLeaderStrategy, CoordinatorStrategy.
 */
import { type KafkaError, partitionName, type TopicPartition } from '@skarab/base';
import { CoordinatorType, isCoordinatorGone, type PartitionLeader } from '@skarab/connections';
import { type Api, ErrorCode, findCoordinatorApi, metadataApi, newFindCoordinatorRequest } from '@skarab/protocol';
import type { AdminCluster } from './admin-cluster.ts';
import { type Outcomes, onlyResult, outcomesOf, toKafkaError } from './outcomes.ts';
import { errorIn, type PossibleFailure } from './response-errors.ts';

/**
 * Groups the partitions by leader and calls `send` once for each leader. Retries a partition if its leader has moved.
 */
export async function requestFromLeaders<Partition extends TopicPartition, Result>(
  access: AdminCluster,
  partitions: readonly Partition[],
  send: (nodeId: number, partitions: readonly Partition[]) => Promise<ReadonlyMap<string, Result | KafkaError>>,
): Promise<Outcomes<Result>> {
  access.checkEndpoint(metadataApi);
  const { cluster } = access;
  const leaders = new Map<string, PartitionLeader>();

  return outcomesOf(access, partitions, {
    nameOf: partitionName,
    send,
    locate: (those) =>
      Promise.all(
        those.map(async (partition) => {
          try {
            // The timeout is 0 because `outcomesOf` does the retrying.
            const leader = await cluster.leaderOf(partition.topic, partition.partition, 0);
            leaders.set(partitionName(partition), leader);
            return leader.nodeId;
          } catch (error) {
            return toKafkaError(error);
          }
        }),
      ),
    forget: (partition) => cluster.metadata.markStale(leaders.get(partitionName(partition))!),
  });
}

/**
 * Groups the group IDs or transactional IDs by coordinator and calls `send` once for each coordinator. Retries an ID if
 * its coordinator has moved.
 */
export async function requestFromCoordinators<Result>(
  access: AdminCluster,
  type: CoordinatorType,
  keys: readonly string[],
  send: (nodeId: number, keys: readonly string[]) => Promise<ReadonlyMap<string, Result | KafkaError>>,
): Promise<Outcomes<Result>> {
  access.checkEndpoint(findCoordinatorApi);
  const known = new Map<string, number>();

  return outcomesOf(access, keys, {
    nameOf: (key) => key,
    send,
    locate: async (those) => {
      const coordinatorKeys = those.filter((key) => !known.has(key));
      if (coordinatorKeys.length === 0) return those.map((key) => known.get(key)!);
      const errors = new Map<string, KafkaError>();
      try {
        const request = newFindCoordinatorRequest({ keyType: type, coordinatorKeys });
        const { coordinators } = await access.cluster.sendToAny(findCoordinatorApi, request, access.requestTimeoutMs);
        for (const coordinator of coordinators) {
          const error = errorIn(coordinator);
          if (error === undefined) known.set(coordinator.key, coordinator.nodeId);
          else errors.set(coordinator.key, error);
        }
      } catch (error) {
        for (const key of coordinatorKeys) errors.set(key, toKafkaError(error));
      }
      return those.map((key) => known.get(key) ?? errors.get(key)!);
    },
    forget: (key) => known.delete(key),
  });
}

/**
 * Calls `send` for the coordinator of one group, and again if the coordinator has moved.
 *
 * @throws the group's error.
 */
export async function requestFromGroup<Result>(
  access: AdminCluster,
  groupId: string,
  send: (nodeId: number) => Promise<Result | KafkaError>,
): Promise<Result> {
  const outcomes = await requestFromCoordinators<Result>(access, CoordinatorType.GROUP, [groupId], async (nodeId) => {
    return new Map([[groupId, await send(nodeId)]]);
  });
  return onlyResult(outcomes);
}

/**
 * Sends a request to the coordinator of one group, and again if the coordinator has moved.
 *
 * @throws the error in the response.
 */
export function sendToGroup<Request, Response extends PossibleFailure>(
  access: AdminCluster,
  groupId: string,
  api: Api<Request, Response>,
  request: NoInfer<Request>,
): Promise<Response> {
  return requestFromGroup<Response>(access, groupId, async (nodeId) => {
    const response = await access.sendOnce(nodeId, api, request);
    return errorIn(response) ?? response;
  });
}

/**
 * Calls `send` for each broker. After a retriable error, it lists the brokers again, because the broker that failed may
 * have left the cluster.
 */
export function requestFromAllBrokers<Result>(
  access: AdminCluster,
  send: (nodeId: number) => Promise<Result>,
): Promise<Result[]> {
  return access.repeat(async () => {
    const { brokers } = await access.describeCluster();
    return await Promise.all(brokers.map(({ brokerId }) => send(brokerId)));
  });
}

/** Options of calls that count against the controller's quota for partition mutations. */
export interface QuotaOptions {
  /**
   * Whether to retry a change that exceeds the quota, instead of failing with THROTTLING_QUOTA_EXCEEDED. Default: true.
   */
  readonly retryOnQuotaViolation?: boolean | undefined;
}

/**
 * Calls `send` to send the items to the controller. Retries the items that exceeded a quota.
 *
 * @throws any error of `send` that is not a `KafkaError`.
 */
export async function requestFromController<Item, Result>(
  access: AdminCluster,
  items: readonly Item[],
  partitionName: (item: Item) => string,
  send: (items: readonly Item[]) => Promise<ReadonlyMap<string, Result | KafkaError>>,
  { retryOnQuotaViolation = true }: QuotaOptions = {},
): Promise<Outcomes<Result>> {
  return outcomesOf(access, items, {
    nameOf: partitionName,
    send: (_, those) => send(those),
    // All items get the same placeholder node ID, because `AdminCluster.send` finds the controller itself.
    locate: (those) => Promise.resolve(those.map(() => 0)),
    isTemporary: ({ code }) => retryOnQuotaViolation && code === THROTTLED,
  });
}

const THROTTLED = 'THROTTLING_QUOTA_EXCEEDED';

/**
 * Whether the code says that the coordinator is loading, unavailable or has moved, so that the whole request must be
 * retried.
 */
export function isCoordinatorError(errorCode: ErrorCode): boolean {
  return errorCode === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS || isCoordinatorGone(errorCode);
}

/**
 * Sends each item to the node whose ID is given in the item. Only connection failures are retried; an error in a
 * response is final.
 */
export function requestFromNodes<Item, Result>(
  access: AdminCluster,
  items: readonly Item[],
  itemName: (item: Item) => string,
  nodeIdOf: (item: Item) => number,
  send: (nodeId: number, items: readonly Item[]) => Promise<ReadonlyMap<string, Result | KafkaError>>,
): Promise<Outcomes<Result>> {
  return outcomesOf(access, items, {
    nameOf: itemName,
    send,
    locate: (those) => Promise.resolve(those.map(nodeIdOf)),
    isTemporary: (error) => error.name === 'TransportError',
  });
}
