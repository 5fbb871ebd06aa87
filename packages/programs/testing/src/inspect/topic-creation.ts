/** Creates a missing topic when a test first produces to it, as a broker does for real producers. */
import type { LocalClient } from '@skarab/broker';
import { ConfigResourceType } from '@skarab/config';
import {
  ApiError,
  createTopicsApi,
  describeConfigsApi,
  ErrorCode,
  newCreatableTopic,
  newCreateTopicsRequest,
  newDescribeConfigsRequest,
  newDescribeConfigsResource,
} from '@skarab/protocol';
import { describeMissingTopic, type LocalBrokers } from './local-brokers.ts';

const AUTO_CREATE = 'auto.create.topics.enable';
const TIMEOUT_MS = 30_000;
/** The partition count or replication factor that selects the broker's default. */
const DEFAULT = -1;

/**
 * @throws ApiError if the name is invalid.
 * @throws ApiError if the brokers don't create topics automatically.
 */
export async function createMissingTopic(brokers: LocalBrokers, name: string): Promise<void> {
  const [id, { localClient: client }] = [...brokers.servers()][0]!;
  if (!(await createsTopics(client, id)))
    throw new ApiError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, describeMissingTopic(brokers, name));
  const topic = newCreatableTopic({ name, numPartitions: DEFAULT, replicationFactor: DEFAULT });
  const response = await client.call(
    createTopicsApi,
    newCreateTopicsRequest({ timeoutMs: TIMEOUT_MS, topics: [topic] }),
  );
  const { errorCode, errorMessage } = response!.topics[0]!;
  if (errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.TOPIC_ALREADY_EXISTS)
    throw new ApiError(errorCode, errorMessage);
}

async function createsTopics(client: LocalClient, brokerId: number): Promise<boolean> {
  const resource = newDescribeConfigsResource({
    resourceType: ConfigResourceType.BROKER,
    resourceName: String(brokerId),
    configurationKeys: [AUTO_CREATE],
  });
  const response = await client.call(describeConfigsApi, newDescribeConfigsRequest({ resources: [resource] }));
  return response!.results[0]!.configs[0]?.value === 'true';
}
