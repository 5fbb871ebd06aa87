/**
 * Creates topics for the tests in this directory.
 */

import {
  ApiKey,
  type CreateTopicsResponse,
  ErrorCode,
  errorName,
  type FindCoordinatorResponse,
  newCreatableTopic,
  newCreatableTopicConfig,
  newCreateTopicsRequest,
  newFindCoordinatorRequest,
} from '@skarab/protocol';
import { until } from '../../harness/eventually.ts';
import { waitForTopics } from '../../harness/raw-client/brokers.ts';
import type { RawClient } from '../../harness/raw-client/raw-client.ts';

export interface TopicPlan {
  readonly name: string;
  readonly partitions: number;
  readonly configs?: Readonly<Record<string, string>>;
}

/**
 * Creates topics and waits until they have leaders.
 *
 * @throws Error if a topic cannot be created, or exists already without `mayExist`.
 */
export async function createTopics(client: RawClient, plans: readonly TopicPlan[], mayExist = false): Promise<void> {
  const request = newCreateTopicsRequest({
    timeoutMs: 10_000,
    topics: plans.map(({ name, partitions, configs = {} }) =>
      newCreatableTopic({
        name,
        numPartitions: partitions,
        replicationFactor: 1,
        configs: Object.entries(configs).map(([key, value]) => newCreatableTopicConfig({ name: key, value })),
      }),
    ),
  });
  const { topics } = await client.call<CreateTopicsResponse>(ApiKey.CREATE_TOPICS, 7, request);
  for (const { name, errorCode, errorMessage } of topics) {
    if (errorCode === ErrorCode.TOPIC_ALREADY_EXISTS && mayExist) continue;
    if (errorCode !== ErrorCode.NONE) throw new Error(`create ${name}: ${errorName(errorCode)} ${errorMessage ?? ''}`);
  }
  await waitForTopics(client, Object.fromEntries(plans.map(({ name, partitions }) => [name, partitions])));
}

/** Waits until the group has a coordinator, which also creates the topic of committed offsets. */
export async function waitForCoordinator(client: RawClient, group: string): Promise<void> {
  await until(async () => {
    const request = newFindCoordinatorRequest({ coordinatorKeys: [group] });
    const { coordinators } = await client.call<FindCoordinatorResponse>(ApiKey.FIND_COORDINATOR, 4, request);
    return coordinators[0]?.errorCode === ErrorCode.NONE;
  }, `the coordinator of ${group}`);
}
