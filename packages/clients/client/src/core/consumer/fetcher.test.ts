/** The fetcher against scripted responses. */
import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import { seededRandom, type Uuid } from '@skarab/base';
import { type BrokerCall, ClusterMetadata } from '@skarab/connections';
import {
  ErrorCode,
  type FetchRequest,
  type FetchResponse,
  type FetchResponsePartitionData,
  newFetchableTopicResponse,
  newFetchResponse,
  newFetchResponsePartitionData,
  newMetadataResponse,
  newMetadataResponseBroker,
  newMetadataResponsePartition,
  newMetadataResponseTopic,
} from '@skarab/protocol';
import { buildBatch } from '@skarab/records';
import { AssignedPartition } from './assigned-partition.ts';
import { Assignment } from './assignment.ts';
import { type FetchEvents, Fetcher, type FetcherSettings } from './fetcher.ts';

type FetchCall = BrokerCall<FetchRequest, FetchResponse>;

const TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ' as Uuid;
const settings: FetcherSettings = {
  fetchMinBytes: 1,
  fetchMaxBytes: 10_000,
  fetchMaxWaitMs: 500,
  maxPartitionFetchBytes: 1000,
  isolation: 'read_uncommitted',
  checkCrcs: true,
  rack: '',
  metadataMaxAgeMs: 1000,
  retryBackoffMs: 100,
  retryBackoffMaxMs: 1000,
};

/** A topic whose partitions are led by broker 1, with a follower 2. */
class Scene {
  readonly metadata = new ClusterMetadata();
  readonly assignment = new Assignment();
  readonly events: string[] = [];
  readonly fetcher: Fetcher;
  nowMs = 0;

  constructor(partitions: number, leaderEpoch = 5, more: Partial<FetchEvents> = {}) {
    this.lead(1, leaderEpoch, partitions);
    this.fetcher = new Fetcher(settings, this.metadata, this.assignment, seededRandom(1), {
      onError: (partition, { code }) => this.events.push(`error ${partition.partition} ${code}`),
      onOutOfRange: (partition) => this.events.push(`out of range ${partition.partition}`),
      onRecreated: (partition) => this.events.push(`created again ${partition.partition}`),
      onTruncated: (partition, { offset, epoch }) => {
        this.events.push(`truncated ${partition.partition} ${offset} ${epoch}`);
        partition.seek({ offset, epoch });
      },
      ...more,
    });
    for (let partition = 0; partition < partitions; partition++) this.add(partition);
  }

  lead(leaderId: number, leaderEpoch: number, count: number): void {
    const partitions = Array.from({ length: count }, (_, partitionIndex) =>
      newMetadataResponsePartition({ partitionIndex, leaderId, leaderEpoch }),
    );
    const brokers = [1, 2].map((nodeId) => newMetadataResponseBroker({ nodeId, host: 'h', port: nodeId }));
    const topics = [newMetadataResponseTopic({ name: 't', topicId: TOPIC_ID, partitions })];
    this.metadata.apply(newMetadataResponse({ brokers, topics }));
  }

  add(partition: number, offset = 10): AssignedPartition {
    const bytes = { deserialize: (value: Uint8Array) => value };
    const context = { topic: 't', isKey: false };
    const contexts = { keyContext: context, valueContext: context };
    const added = new AssignedPartition({ topic: 't', partition, key: bytes, value: bytes, ...contexts });
    added.seek({ offset, epoch: 4 });
    this.assignment.add(added);
    return added;
  }

  partition(index: number): AssignedPartition {
    return this.assignment.require({ topic: 't', partition: index });
  }

  /** Returns the only call of the next step. */
  call(): FetchCall {
    const { calls } = this.fetcher.step(this.nowMs);
    assert.equal(calls.length, 1);
    return calls[0]!;
  }

  respond(call: FetchCall, partitions: readonly Partial<FetchResponsePartitionData>[], sessionId = 7): void {
    const data = partitions.map((partition) => newFetchResponsePartitionData(partition));
    const responses = [newFetchableTopicResponse({ topicId: TOPIC_ID, partitions: data })];
    call.onResponse(newFetchResponse({ sessionId, responses }), this.nowMs);
  }
}

/** The partitions of a request as `index@offset`. */
function asked({ request }: FetchCall): string[] {
  return request.topics.flatMap(({ partitions }) => partitions.map((one) => `${one.partition}@${one.fetchOffset}`));
}

function records(baseOffset: number, count: number, size = 10, timestamp = 0): Uint8Array {
  const value = Buffer.alloc(size);
  return buildBatch({
    baseOffset,
    partitionLeaderEpoch: 5,
    records: Array.from({ length: count }, () => ({ timestamp, key: null, value })),
  });
}

test('fetches ahead, and names only changed partitions in a session', () => {
  const scene = new Scene(2);
  const first = scene.call();
  assert.deepEqual([first.nodeId, ...asked(first)], [1, '0@10', '1@10']);
  assert.deepEqual(scene.fetcher.step(0).calls, []);
  scene.respond(first, [{ partitionIndex: 0, records: records(10, 3) }]);
  const second = scene.call();
  assert.deepEqual([second.request.sessionId, second.request.sessionEpoch, ...asked(second)], [7, 1, '0@13']);
  // The position contains the epoch of the last record, so that the broker notices a truncated log.
  assert.equal(second.request.topics[0]!.partitions[0]!.lastFetchedEpoch, 5);
  assert.deepEqual(
    scene.assignment.take(2)?.records.map(({ offset }) => offset),
    [10, 11],
  );
});

test('starts a new session after an error, and replaces the old one after a disconnect', () => {
  const scene = new Scene(1);
  scene.respond(scene.call(), []);
  const unknown = newFetchResponse({ errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND });
  scene.call().onResponse(unknown, 0);
  const full = scene.call();
  assert.deepEqual([full.request.sessionId, full.request.sessionEpoch, ...asked(full)], [0, 0, '0@10']);
  scene.respond(full, [], 8);
  scene.call().onFailure({ retriable: true } as never, 0);
  assert.deepEqual(scene.fetcher.step(0).calls, []);
  scene.nowMs = 200;
  const { request } = scene.call();
  assert.deepEqual([request.sessionId, request.sessionEpoch], [8, 0]);
});

test('ignores responses for partitions that were revoked or moved by a seek', () => {
  const scene = new Scene(2);
  const call = scene.call();
  const revoked = scene.partition(0);
  scene.assignment.remove(revoked);
  scene.add(0, 50);
  scene.partition(1).seek({ offset: 90, epoch: -1 });
  scene.respond(call, [
    { partitionIndex: 0, records: records(10, 3) },
    { partitionIndex: 1, errorCode: ErrorCode.OFFSET_OUT_OF_RANGE },
  ]);
  assert.deepEqual([scene.assignment.take(9), scene.events], [undefined, []]);
  assert.deepEqual(asked(scene.call()).sort(), ['0@50', '1@90']);
});

test('reads from a follower in its rack, and asks the leader when that one lags', () => {
  const scene = new Scene(1);
  scene.respond(scene.call(), [{ partitionIndex: 0, preferredReadReplica: 2 }]);
  const follower = scene.call();
  assert.equal(follower.nodeId, 2);
  scene.respond(follower, [{ partitionIndex: 0, errorCode: ErrorCode.OFFSET_OUT_OF_RANGE }]);
  assert.deepEqual(scene.events, []);
  const leader = scene.call();
  assert.equal(leader.nodeId, 1);
  scene.respond(leader, [{ partitionIndex: 0, errorCode: ErrorCode.OFFSET_OUT_OF_RANGE }]);
  assert.deepEqual(scene.events, ['out of range 0']);
});

test('pauses before it asks a follower again that lags, and names no epoch that this one may lack', () => {
  const scene = new Scene(1);
  const epochs: number[] = [];
  for (let calls = 0; calls < 20; calls++) {
    const { calls: ready, wakeAtMs } = scene.fetcher.step(scene.nowMs);
    const [call] = ready;
    if (call === undefined) scene.nowMs = wakeAtMs;
    else if (call.nodeId === 1) scene.respond(call, [{ partitionIndex: 0, preferredReadReplica: 2 }]);
    else {
      // Later requests of the session omit what has not changed.
      for (const { partitions } of call.request.topics) epochs.push(partitions[0]!.lastFetchedEpoch);
      scene.respond(call, [{ partitionIndex: 0, errorCode: ErrorCode.OFFSET_OUT_OF_RANGE }]);
    }
  }
  assert.deepEqual([...new Set(epochs)], [-1]);
  assert.ok(scene.nowMs > 1000, `20 steps within ${scene.nowMs} ms`);
});

test('an epoch that no record has is no truncation', () => {
  const scene = new Scene(1);
  scene.respond(scene.call(), [{ partitionIndex: 0, divergingEpoch: { epoch: 3, endOffset: 10n } }]);
  const next = scene.call();
  assert.deepEqual([scene.events, asked(next)], [[], ['0@10']]);
  assert.equal(next.request.topics[0]!.partitions[0]!.lastFetchedEpoch, 3);
});

test('continues at the end of the common log after an unclean election', () => {
  const scene = new Scene(1);
  scene.respond(scene.call(), [{ partitionIndex: 0, divergingEpoch: { epoch: 3, endOffset: 8n } }]);
  assert.deepEqual(scene.events, ['truncated 0 8 3']);
  assert.deepEqual(asked(scene.call()), ['0@8']);
});

test('changes a position that is not in the log only after the application has processed the records before it', () => {
  const ends = [{ errorCode: ErrorCode.OFFSET_OUT_OF_RANGE }, { divergingEpoch: { epoch: 3, endOffset: 11n } }];

  for (const [i, end] of ends.entries()) {
    const scene = new Scene(1);
    scene.respond(scene.call(), [{ partitionIndex: 0, records: records(10, 3) }]);

    const respond = (): void => {
      scene.nowMs += 1000;
      scene.respond(scene.call(), [{ partitionIndex: 0, ...end }]);
    };

    respond();
    const delivery = scene.assignment.take(9)!;
    assert.equal(delivery.records.length, 3);

    respond();
    assert.deepEqual(scene.events, []);
    delivery.done = 3;
    scene.assignment.finish(delivery);
    respond();
    assert.deepEqual(scene.events, [['out of range 0', 'truncated 0 11 3'][i]]);
  }
});

test('goes to the new leader that an error response names, and never back to an older one', () => {
  const scene = new Scene(1);
  const refusal = { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, currentLeader: { leaderId: 2, leaderEpoch: 6 } };
  scene.respond(scene.call(), [{ partitionIndex: 0, ...refusal }]);
  scene.lead(1, 5, 1);
  scene.nowMs = 200;
  const call = scene.call();
  assert.equal(call.nodeId, 2);
  assert.equal(call.request.topics[0]!.partitions[0]!.currentLeaderEpoch, 6);
});

test('waits for a full partition that is being read, but not for long', () => {
  const scene = new Scene(2);
  scene.respond(scene.call(), [{ partitionIndex: 0, records: records(10, 6, 100) }]);
  const { calls, wakeAtMs } = scene.fetcher.step(0);
  assert.deepEqual([calls, wakeAtMs], [[], 50]);
  scene.nowMs = 60;
  const without = scene.call();
  assert.deepEqual([without.request.maxWaitMs, ...asked(without)], [60]);
  assert.deepEqual(without.request.forgottenTopicsData[0]!.partitions, [0]);
  scene.respond(without, []);
  scene.assignment.take(100);
  assert.deepEqual(asked(scene.call()), ['0@16']);
});

test('fetches for other partitions although those that are paused have many records', () => {
  const scene = new Scene(2);
  scene.respond(scene.call(), [{ partitionIndex: 0, records: records(10, 1, settings.fetchMaxBytes) }]);
  scene.nowMs = 60;
  assert.deepEqual(scene.fetcher.step(scene.nowMs).calls, []);
  scene.partition(0).isPaused = true;
  assert.deepEqual(scene.call().request.forgottenTopicsData[0]!.partitions, [0]);
});

test('reports what the application must know', () => {
  const scene = new Scene(1);
  scene.respond(scene.call(), [{ partitionIndex: 0, errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED }]);
  assert.deepEqual(scene.events, ['error 0 TOPIC_AUTHORIZATION_FAILED']);
});

for (const [name, data, isReplaced] of [
  ['a newer record', { records: records(11, 4, 10, 1) }, true],
  ['the same record', { records: records(10, 3) }, false],
  ['a compacted record', { records: records(13, 1, 10, 1) }, false],
  ['a deleted record', { errorCode: ErrorCode.OFFSET_OUT_OF_RANGE }, false],
] as const)
  test(`after a lost session, ${name} at the last offset is ${isReplaced ? 'a' : 'no'} sign of a restore`, () => {
    const scene: Scene = new Scene(1, 5, { onReplaced: () => scene.events.push('replaced') });
    scene.respond(scene.call(), [{ records: records(10, 3) }]);
    scene.partition(0).takeFinished(3);
    scene.call().onResponse(newFetchResponse({ errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND }), 0);
    const recheck = scene.call();
    assert.deepEqual(asked(recheck), ['0@12']);
    scene.respond(recheck, [data]);
    assert.deepEqual(scene.events, isReplaced ? ['replaced'] : []);
    assert.equal(scene.partition(0).hasRecords, false);
    if (!isReplaced) assert.deepEqual(asked(scene.call()), ['0@13']);
  });

test('a follower that lacks the last record does not end the check for a restore', () => {
  const scene: Scene = new Scene(1, 5, { onReplaced: () => scene.events.push('replaced') });
  scene.respond(scene.call(), [{ records: records(10, 3) }]);
  scene.partition(0).takeFinished(3);
  scene.call().onResponse(newFetchResponse({ errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND }), 0);
  scene.respond(scene.call(), [{ preferredReadReplica: 2 }]);
  scene.respond(scene.call(), [{ errorCode: ErrorCode.OFFSET_OUT_OF_RANGE }]);
  scene.nowMs = 1000;
  const again = scene.call();
  assert.equal(again.nodeId, 1);
  scene.respond(again, [{ records: records(11, 4, 10, 1) }]);
  assert.deepEqual(scene.events, ['replaced']);
});
