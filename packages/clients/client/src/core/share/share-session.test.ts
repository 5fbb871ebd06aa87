/** The session against scripted responses. */
import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import { ExponentialBackoff, seededRandom, type Uuid } from '@skarab/base';
import { ClusterMetadata } from '@skarab/connections';
import {
  newAcquiredRecords,
  newShareAcknowledgeResponse,
  newShareAcknowledgeResponsePartitionData,
  newShareFetchableTopicResponse,
  newShareFetchResponse,
  newShareFetchResponsePartitionData,
  type ShareAcknowledgeRequest,
  type ShareFetchRequest,
  shareAcknowledgeApi,
  shareFetchApi,
} from '@skarab/protocol';
import { buildBatch } from '@skarab/records';
import { AcknowledgeType } from './share-record.ts';
import { type AnyShareRecord, type SharedPartition, ShareSession } from './share-session.ts';

const topicId = 'AAAAAAAAAAAAAAAAAAAAAQ' as Uuid;

function shared(partition: number): SharedPartition {
  const bytes = { deserialize: (value: Uint8Array) => value };
  const context = { topic: 't', isKey: false };
  const source = { topic: 't', partition, key: bytes, value: bytes, keyContext: context, valueContext: context };
  return { source, leader: { nodeId: 1, leaderEpoch: 0, topicId } };
}

test('acknowledges the records of partitions that were reassigned', () => {
  const records: AnyShareRecord[] = [];
  const settings = {
    groupId: 'g',
    memberId: 'm',
    fetchMinBytes: 1,
    fetchMaxBytes: 1000,
    checkCrcs: true,
  };
  const limit = { maxRecords: 10, maxWaitMs: 500, isStrict: false };
  const backoff = new ExponentialBackoff({ initialMs: 100, maxMs: 1000 }, seededRandom(1));

  const session = new ShareSession(1, settings, new ClusterMetadata(), backoff, {
    onRecords: (those) => records.push(...those),
    onRefused: assert.fail,
    onReset: () => assert.fail('the session has started again'),
    onAcknowledged: (_partition, _types, errorCode) => assert.equal(errorCode, 0),
  });

  const [lost, kept] = [shared(0), shared(1)];
  const batch = buildBatch({ records: [0, 1].map(() => ({ timestamp: 0, key: null, value: Buffer.from('v') })) });
  const acquired = [newAcquiredRecords({ firstOffset: 0n, lastOffset: 1n, deliveryCount: 1 })];
  const partitions = [
    newShareFetchResponsePartitionData({ partitionIndex: 0, records: batch, acquiredRecords: acquired }),
  ];
  const responses = [newShareFetchableTopicResponse({ topicId, partitions })];
  session.fetch([lost, kept], limit).onResponse(newShareFetchResponse({ responses }), 0);
  assert.equal(records.length, 2);

  /** Finishes a record while only `kept` is assigned. */
  const finish = (record: AnyShareRecord): void => {
    session.acknowledge(record, AcknowledgeType.ACCEPT);
    const { api, request, onResponse } = session.fetch([kept], limit);
    assert.equal(api, shareAcknowledgeApi);
    const [partition] = (request as ShareAcknowledgeRequest).topics[0]!.partitions;
    const offset = BigInt(record.offset);
    const expected = { firstOffset: offset, lastOffset: offset, acknowledgeTypes: [AcknowledgeType.ACCEPT] };
    assert.deepEqual(partition, { partitionIndex: 0, acknowledgementBatches: [expected] });
    const result = newShareAcknowledgeResponsePartitionData({ partitionIndex: record.partition });
    onResponse(newShareAcknowledgeResponse({ responses: [{ topicId, partitions: [result] }] }), 0);
  };

  finish(records[0]!);
  const next = session.fetch([kept], limit);
  assert.equal(next.api, shareFetchApi);
  assert.deepEqual((next.request as ShareFetchRequest).forgottenTopicsData, [{ topicId, partitions: [0] }]);
  next.onResponse(newShareFetchResponse({}), 0);
  finish(records[1]!);
});
