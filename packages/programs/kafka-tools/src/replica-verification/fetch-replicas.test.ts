import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ZERO_UUID } from '@skarab/base';
import type { ClusterClient } from '@skarab/connections';
import { type FetchRequest, newFetchResponse, newFetchResponsePartitionData } from '@skarab/protocol';
import { fetchReplicas } from './fetch-replicas.ts';

test('finds the replicas of all topics in responses without topic IDs', async () => {
  const send = async (_nodeId: number, _api: unknown, { topics }: FetchRequest) =>
    newFetchResponse({
      responses: topics.map(({ topic, partitions }) => ({
        topic,
        topicId: ZERO_UUID,
        partitions: partitions.map(({ partition }) =>
          newFetchResponsePartitionData({ partitionIndex: partition, highWatermark: 3n }),
        ),
      })),
    });

  const partitions = ['orders', 'payments'].map((topic) => ({
    topic,
    partition: 0,
    topicId: ZERO_UUID,
    replicas: [1, 2],
    offset: 0,
  }));
  const cluster = { send } as unknown as ClusterClient;

  const fetched = await fetchReplicas(cluster, partitions, { maxWaitMs: 1, partitionMaxBytes: 1 }, assert.fail);
  const replicas = [1, 2].map((nodeId) => ({ nodeId, highWatermark: 3, batches: [] }));
  assert.deepEqual(
    [...fetched],
    [
      ['orders-0', replicas],
      ['payments-0', replicas],
    ],
  );
});
