import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  newDescribeQuorumResponse,
  newDescribeQuorumResponsePartitionData,
  newDescribeQuorumResponseReplicaState,
  newDescribeQuorumResponseTopicData,
  newMetadataResponseBroker,
  newMetadataResponsePartition,
  newMetadataResponseTopic,
} from '@skarab/protocol';
import { collectFindings } from './certificate-check.ts';
import { clockFinding } from './clock-check.ts';
import { topicFindings } from './cluster-checks.ts';

const NOW_MS = Date.parse('2026-12-23T00:00:00Z');
const certificate = {
  subject: { CN: 'kafka.example.com' },
  issuer: { CN: 'Example CA' },
  subjectaltname: 'DNS:kafka.example.com',
  valid_from: 'Dec  1 00:00:00 2026 GMT',
  valid_to: 'Mar  1 00:00:00 2027 GMT',
} as unknown as Parameters<typeof collectFindings>[0];

const statuses = (changes: object, trustFault?: string, nameFault?: Error): string[] =>
  collectFindings({ ...certificate, ...changes }, trustFault, nameFault, NOW_MS).map(
    ({ subject, status }) => `${subject} ${status}`,
  );

test('explains certificates that have expired, are new, unknown, or for another host', () => {
  assert.deepEqual(statuses({}), ['Certificate ok', 'Expiry ok']);
  assert.deepEqual(statuses({ valid_to: 'Jan  1 00:00:00 2027 GMT' }).at(-1), 'Expiry warning');
  assert.deepEqual(statuses({ valid_to: 'Dec 20 00:00:00 2026 GMT' }, 'CERT_HAS_EXPIRED').at(-1), 'Expiry failed');
  assert.deepEqual(statuses({ valid_from: 'Dec 24 00:00:00 2026 GMT' }).at(-1), 'Expiry failed');
  assert.deepEqual(statuses({}, 'SELF_SIGNED', new Error('wrong host')).slice(2), ['Trust failed', 'Host name failed']);
});

test('finds partitions without a leader, lagging ones, and topics with a single replica', () => {
  const brokers = [1, 2].map((nodeId) => newMetadataResponseBroker({ nodeId }));
  const topic = (name: string, leaderId: number, isrNodes: number[], replicaNodes: number[]) =>
    newMetadataResponseTopic({
      name,
      partitions: [newMetadataResponsePartition({ leaderId, isrNodes, replicaNodes })],
    });
  const topics = [topic('a', -1, [], [1, 2]), topic('b', 1, [1], [1, 2]), topic('c', 1, [1], [1])];
  assert.deepEqual(
    topicFindings({ topics, brokers }).map(({ status, text }) => `${status}: ${text}`),
    ['failed: no leader: a-0', 'warning: under-replicated: b-0', 'warning: a single replica: c'],
  );
  assert.equal(topicFindings({ topics: [topic('b', 1, [1, 2], [1, 2])], brokers })[0]?.status, 'ok');
});

test('compares the clock with that of the leader of the quorum', () => {
  const voters = [1, 2].map((replicaId) =>
    newDescribeQuorumResponseReplicaState({ replicaId, lastCaughtUpTimestamp: BigInt(replicaId * 100_000) }),
  );
  const partitions = [newDescribeQuorumResponsePartitionData({ leaderId: 2, currentVoters: voters })];
  const response = newDescribeQuorumResponse({
    topics: [newDescribeQuorumResponseTopicData({ topicName: '__cluster_metadata', partitions })],
  });
  const textAt = (sentMs: number): string => clockFinding(response, sentMs, sentMs + 50).text;
  assert.equal(textAt(199_970), 'agrees with that of the active controller');
  assert.equal(textAt(260_000), '60 s ahead of that of the active controller');
  assert.equal(textAt(169_950), '30 s behind that of the active controller');
  const denied = clockFinding(newDescribeQuorumResponse({ errorCode: 31 }), 0, 0);
  assert.equal(denied.text, 'cannot be compared (CLUSTER_AUTHORIZATION_FAILED)');
});

test('finds partitions with several replicas on one host, but not those that are only in one rack', () => {
  const brokers = [1, 10_001, 2].map((nodeId) => newMetadataResponseBroker({ nodeId, rack: 'r' }));
  const partitions = [
    [1, 2],
    [10_001, 1],
  ].map((replicaNodes, partitionIndex) =>
    newMetadataResponsePartition({ partitionIndex, leaderId: 1, replicaNodes, isrNodes: replicaNodes }),
  );
  const findings = topicFindings({ brokers, topics: [newMetadataResponseTopic({ name: 'a', partitions })] });
  assert.deepEqual(
    findings.map(({ status, text }) => `${status} ${text}`),
    ['warning several replicas on one host: a-1'],
  );
});
