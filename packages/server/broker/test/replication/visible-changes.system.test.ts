/**
 * A client sees its change in the next response of the same broker, however long metadata takes to reach the brokers.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { ConfigResourceType } from '@skarab/config';
import {
  ApiKey,
  type CreatePartitionsResponse,
  type CreateTopicsResponse,
  type DeleteTopicsResponse,
  type DescribeClientQuotasResponse,
  type DescribeConfigsResponse,
  ErrorCode,
  type MetadataResponse,
  newAlterClientQuotasRequest,
  newCreatableTopic,
  newCreatePartitionsRequest,
  newCreatePartitionsTopic,
  newCreateTopicsRequest,
  newDeleteTopicsRequest,
  newDescribeClientQuotasRequest,
  newDescribeConfigsRequest,
  newIncrementalAlterConfigsRequest,
  newMetadataRequest,
  newMetadataRequestTopic,
} from '@skarab/protocol';
import { RawClient } from '../../../../../tests/harness/raw-client/raw-client.ts';
import { BrokerCluster } from '../../src/testing/index.ts';

const name = 'orders';

async function topicAt(client: RawClient) {
  const request = newMetadataRequest({ topics: [newMetadataRequestTopic({ name })], allowAutoTopicCreation: false });
  const { topics } = await client.call<MetadataResponse>(ApiKey.METADATA, 9, request);
  return { errorCode: topics[0]!.errorCode, partitions: topics[0]!.partitions.length };
}

test('changes of topics, configurations and quotas are visible to the next request', async (t) => {
  const random = seededRandom(1);
  // The latency is random, so that metadata arrives before or after the controller's response.
  const cluster = await BrokerCluster.start({ brokers: 3, controllerLatencyMs: () => random.int(80) });
  t.after(() => cluster.close());
  const client = await RawClient.connect(cluster.broker(2).port);
  t.after(() => client.close());

  const topics = [newCreatableTopic({ name, numPartitions: 16, replicationFactor: 3 })];
  const created = await client.call<CreateTopicsResponse>(ApiKey.CREATE_TOPICS, 5, newCreateTopicsRequest({ topics }));
  assert.equal(created.topics[0]?.errorCode, ErrorCode.NONE);
  assert.deepEqual(await topicAt(client), { errorCode: ErrorCode.NONE, partitions: 16 });

  for (let count = 17; count <= 24; count++) {
    const more = newCreatePartitionsTopic({ name, count, assignments: null });
    const request = newCreatePartitionsRequest({ topics: [more], timeoutMs: 5000 });
    const grown = await client.call<CreatePartitionsResponse>(ApiKey.CREATE_PARTITIONS, 3, request);
    assert.equal(grown.results[0]?.errorCode, ErrorCode.NONE);
    assert.deepEqual(await topicAt(client), { errorCode: ErrorCode.NONE, partitions: count });
  }

  const resource = { resourceType: ConfigResourceType.TOPIC, resourceName: name };
  const configs = [{ name: 'retention.ms', value: '12345', configOperation: 0 }];
  const altered = newIncrementalAlterConfigsRequest({ resources: [{ ...resource, configs }] });
  await client.call(ApiKey.INCREMENTAL_ALTER_CONFIGS, 1, altered);
  const describe = newDescribeConfigsRequest({ resources: [{ ...resource, configurationKeys: ['retention.ms'] }] });
  const described = await client.call<DescribeConfigsResponse>(ApiKey.DESCRIBE_CONFIGS, 4, describe);
  assert.equal(described.results[0]?.configs[0]?.value, '12345');

  const entity = [{ entityType: 'user', entityName: 'alice' }];
  const ops = [{ key: 'producer_byte_rate', value: 1000, remove: false }];
  await client.call(ApiKey.ALTER_CLIENT_QUOTAS, 1, newAlterClientQuotasRequest({ entries: [{ entity, ops }] }));
  const quotas = await client.call<DescribeClientQuotasResponse>(
    ApiKey.DESCRIBE_CLIENT_QUOTAS,
    1,
    newDescribeClientQuotasRequest({ components: [{ entityType: 'user', matchType: 0, match: 'alice' }] }),
  );
  assert.deepEqual(quotas.entries?.[0]?.values, [{ key: 'producer_byte_rate', value: 1000 }]);

  const gone = newDeleteTopicsRequest({ topicNames: [name], timeoutMs: 5000 });
  const deleted = await client.call<DeleteTopicsResponse>(ApiKey.DELETE_TOPICS, 5, gone);
  assert.equal(deleted.responses[0]?.errorCode, ErrorCode.NONE);
  assert.deepEqual(await topicAt(client), { errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, partitions: 0 });
});
