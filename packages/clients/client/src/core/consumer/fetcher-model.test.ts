/** The fetcher visits only active partitions. These tests check that it misses no change, and visits no others. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Random, randomUuid, seededRandom, type Uuid, ZERO_UUID } from '@skarab/base';
import { ClusterMetadata } from '@skarab/connections';
import {
  ErrorCode,
  type FetchResponsePartitionData,
  fetchApi,
  newFetchableTopicResponse,
  newFetchResponse,
  newFetchResponsePartitionData,
  newMetadataResponse,
  newMetadataResponseBroker,
  newMetadataResponsePartition,
  newMetadataResponseTopic,
} from '@skarab/protocol';
import { buildBatch } from '@skarab/records';
import { seeds } from '../../../../../../tests/harness/seeds.ts';
import { AssignedPartition } from './assigned-partition.ts';
import { Assignment } from './assignment.ts';
import { ConsumerWatch } from './consumer-watch.ts';
import { Fetcher, type FetchStep } from './fetcher.ts';

type FetchCall = FetchStep['calls'][number];
type Data = Partial<FetchResponsePartitionData>;

interface Cached {
  readonly topicId: string;
  readonly partition: number;
  readonly offset: number;
  readonly epochs: readonly number[];
  readonly maxBytes: number;
}

const NODES = [0, 1, 2];
const PARTITIONS = 8;

class Scene {
  readonly metadata = new ClusterMetadata();
  readonly assignment = new Assignment();
  readonly settings = {
    fetchMinBytes: 1,
    fetchMaxBytes: 1_000_000,
    fetchMaxWaitMs: 500,
    maxPartitionFetchBytes: 1000,
    isolation: 'read_uncommitted' as const,
    checkCrcs: true,
    rack: '',
    metadataMaxAgeMs: 300,
    retryBackoffMs: 20,
    retryBackoffMaxMs: 40,
  };
  readonly fetcher = new Fetcher(this.settings, this.metadata, this.assignment, seededRandom(1), {
    onError: (partition) => {
      partition.hasFailed = true;
    },
    onOutOfRange: (partition) => partition.restart(-2),
    onRecreated: (partition) => partition.restart(-2),
    onReplaced: (partition) => partition.restart(-2),
    onTruncated: (partition, to) => partition.seek(to),
  });
  topicId = 'AAAAAAAAAAAAAAAAAAAAAQ' as Uuid;
  epoch = 0;

  lead(count: number, leaderId: () => number): void {
    const leaderEpoch = ++this.epoch;
    const partitions = Array.from({ length: count }, (_, partitionIndex) =>
      newMetadataResponsePartition({ partitionIndex, leaderId: leaderId(), leaderEpoch }),
    );
    const brokers = NODES.map((nodeId) => newMetadataResponseBroker({ nodeId, host: 'h', port: nodeId }));
    const topics = [newMetadataResponseTopic({ name: 't', topicId: this.topicId, partitions })];
    this.metadata.apply(newMetadataResponse({ brokers, topics }));
  }
}

function newPartition(partition: number): AssignedPartition {
  const bytes = { deserialize: (value: Uint8Array) => value };
  const context = { topic: 't', isKey: false };
  const contexts = { keyContext: context, valueContext: context };
  const created = new AssignedPartition({ topic: 't', partition, key: bytes, value: bytes, ...contexts });
  created.seek({ offset: 0, epoch: 0 });
  return created;
}

function twoRecords(baseOffset: number, size: number): Uint8Array {
  const record = { timestamp: 0, key: null, value: new Uint8Array(size) };
  return buildBatch({ baseOffset, partitionLeaderEpoch: 1, records: [record, record] });
}

function topicResponse(call: FetchCall, topicId: string, data: Data) {
  const identity = call.api === fetchApi ? { topicId: topicId as Uuid } : { topic: 't' };
  return newFetchableTopicResponse({ ...identity, partitions: [newFetchResponsePartitionData(data)] });
}

/** Brokers that know their sessions only from the requests, and an application that acts at random. */
class Model extends Scene {
  readonly #random: Random;
  readonly #sessions = NODES.map(() => new Map<string, Cached>());
  readonly #inFlight = new Map<number, { call: FetchCall; partitions: AssignedPartition[] }>();
  readonly #failedAtMs = NODES.map(() => Number.NEGATIVE_INFINITY);
  readonly #respondedAtMs = new Map<AssignedPartition, number>();
  readonly #lastCall = new Map<AssignedPartition, FetchCall>();
  #nowMs = 0;
  incrementalRequests = 0;

  constructor(seed: number) {
    super();
    this.#random = seededRandom(seed);
  }

  act(): void {
    const { int } = this.#random;
    this.#nowMs += int(10);
    if (int(40) === 0) this.#changeCluster();
    else if (int(2) === 0) this.#respond(int(3));
    else this.#changePartition(int(PARTITIONS));
  }

  stepAndCheck(): void {
    const expected = NODES.map((nodeId) => this.#scan(nodeId));
    const { calls, wakeAtMs, needsMetadata } = this.fetcher.step(this.#nowMs);
    for (const call of calls) assert.deepEqual(this.#receive(call), expected[call.nodeId]);

    const fetched = this.#fetched();
    assert.equal(
      needsMetadata,
      fetched.some(({ partition }) => !this.metadata.leaderOf('t', partition)),
    );
    for (const nodeId of NODES) {
      if (expected[nodeId]!.size === 0 || this.#inFlight.has(nodeId)) continue;
      const mayWait = this.#nowMs - this.#failedAtMs[nodeId]! <= 50 || fetched.some((one) => this.#isFull(one));
      assert.ok(mayWait && wakeAtMs <= this.#nowMs + 50, `broker ${nodeId} gets no request`);
    }

    const active = new Set(this.assignment.active);
    for (const one of this.assignment) {
      assert.ok(active.delete(one) || (one.isPositioned && one.isProcessed));
      assert.equal(one.respondedAtMs, this.#respondedAtMs.get(one) ?? Number.NEGATIVE_INFINITY);
    }
    assert.equal(active.size, 0);
    if (needsMetadata && this.#random.int(5) === 0) this.lead(PARTITIONS, () => this.#random.int(3));
  }

  #fetched(): AssignedPartition[] {
    return [...this.assignment].filter(
      (one) => one.isPositioned && !(one.isPaused || one.isSuspended || one.hasFailed),
    );
  }

  #isFull({ bufferedBytes }: AssignedPartition): boolean {
    return bufferedBytes * 2 >= this.settings.maxPartitionFetchBytes;
  }

  /** Returns what the session of a broker should contain, from a scan of all partitions. */
  #scan(nodeId: number): Map<string, Cached> {
    const expected = new Map<string, Cached>();
    for (const one of this.#fetched()) {
      const { partition, replica, fetchPosition } = one;
      const leader = this.metadata.leaderOf('t', partition);
      if (leader === undefined || this.#isFull(one) || one.retryAtMs > this.#nowMs) continue;
      if ((replica !== undefined && replica.untilMs > this.#nowMs ? replica : leader).nodeId !== nodeId) continue;
      const recheck = one.isUnverified ? one.lastRecord : undefined;
      expected.set(`${leader.topicId} ${partition}`, {
        topicId: leader.topicId,
        partition,
        offset: (recheck ?? fetchPosition).offset,
        epochs: [leader.leaderEpoch, recheck === undefined && leader.nodeId === nodeId ? fetchPosition.epoch : -1],
        maxBytes: this.settings.maxPartitionFetchBytes,
      });
    }
    return expected;
  }

  #receive(call: FetchCall): Map<string, Cached> {
    const { nodeId, request } = call;
    const session = this.#sessions[nodeId]!;
    assert.equal(call.api === fetchApi, this.topicId !== ZERO_UUID);
    if (request.sessionEpoch === 0) session.clear();
    else this.incrementalRequests++;

    for (const { topicId, partitions } of request.topics)
      for (const { partition, partitionMaxBytes: maxBytes, fetchOffset, ...one } of partitions) {
        const epochs = [one.currentLeaderEpoch, one.lastFetchedEpoch];
        session.set(`${topicId} ${partition}`, { topicId, partition, offset: Number(fetchOffset), epochs, maxBytes });
      }
    for (const { topicId, partitions } of request.forgottenTopicsData)
      for (const partition of partitions) session.delete(`${topicId} ${partition}`);

    const partitions = [...session.values()].map(({ partition }) => this.assignment.require({ topic: 't', partition }));
    for (const one of partitions) this.#lastCall.set(one, call);
    this.#inFlight.set(nodeId, { call, partitions });
    return session;
  }

  #respond(nodeId: number): void {
    const { int } = this.#random;
    const { call, partitions = [] } = this.#inFlight.get(nodeId) ?? {};
    if (call === undefined) return;
    this.#inFlight.delete(nodeId);

    if (int(25) === 0) {
      const errorCode = this.#pick([ErrorCode.FETCH_SESSION_ID_NOT_FOUND, ErrorCode.INVALID_FETCH_SESSION_EPOCH]);
      this.#failedAtMs[nodeId] = this.#nowMs;
      if (int(2) === 0) call.onFailure({ retriable: true } as never, this.#nowMs);
      else call.onResponse(newFetchResponse({ errorCode }), this.#nowMs);
      return;
    }

    const changed = [...this.#sessions[nodeId]!.values()].filter(() => int(5) === 0);
    for (const one of partitions)
      if (this.#lastCall.get(one) === call || changed.some(({ partition }) => partition === one.partition))
        this.#respondedAtMs.set(one, this.#nowMs);
    const responses = changed.map(({ topicId, partition, offset }) =>
      topicResponse(call, topicId, { partitionIndex: partition, ...this.#dataAt(offset) }),
    );
    call.onResponse(newFetchResponse({ sessionId: int(30) === 0 ? 0 : 7, responses }), this.#nowMs);
  }

  #dataAt(offset: number): Data {
    const { int } = this.#random;
    if (int(2) === 0) return { records: twoRecords(offset, int(300)) };
    if (int(2) === 0) return { preferredReadReplica: int(3) };
    return this.#pick<Data>([
      { errorCode: ErrorCode.OFFSET_OUT_OF_RANGE },
      { errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED },
      { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, currentLeader: { leaderId: int(3), leaderEpoch: ++this.epoch } },
      { divergingEpoch: { epoch: 0, endOffset: BigInt(int(offset + 1)) } },
    ]);
  }

  #changeCluster(): void {
    const { int, bytes } = this.#random;
    const { metadata } = this;
    const leader = metadata.leaderOf('t', int(PARTITIONS));
    this.#pick<() => unknown>([
      () => this.lead(PARTITIONS, () => int(4) - 1),
      () => metadata.applyLeader('t', int(PARTITIONS), { leaderId: int(3), leaderEpoch: ++this.epoch }, []),
      () => metadata.markUnavailable(int(3)),
      () => metadata.forgetBrokers(),
      () => leader && metadata.markStale(leader),
      () => Object.assign(this.settings, { maxPartitionFetchBytes: 500 + int(1000) }),
      () => {
        this.topicId = int(4) === 0 ? ZERO_UUID : randomUuid(bytes);
        this.lead(PARTITIONS, () => int(3));
      },
    ])();
  }

  #changePartition(partition: number): void {
    const { int } = this.#random;
    const { assignment } = this;
    const one = assignment.get({ topic: 't', partition });
    if (one === undefined || int(40) === 0) assignment.add(newPartition(partition));
    else if (one.delivery !== undefined && int(2) === 0) {
      one.delivery.done = int(one.delivery.records.length + 1);
      assignment.finish(one.delivery);
    } else if (int(2) === 0) one[this.#pick(['isPaused', 'isSuspended', 'hasFailed'] as const)] = int(6) === 0;
    else
      this.#pick<() => unknown>([
        () => one.seek({ offset: int(3), epoch: int(2) }),
        () => one.resume(one.fetchPosition, one.topicId, one.lastRecord),
        () => (int(2) === 0 ? one.restart(-2) : assignment.remove(one)),
        () => assignment.take(1 + int(4)),
        () => one.takeFinished(100),
        () => one.takeResponse(),
      ])();
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[this.#random.int(choices.length)]!;
  }
}

for (const seed of seeds(4))
  test(`the sessions equal a full scan after random operations (seed ${seed})`, () => {
    const model = new Model(seed);
    for (let round = 0; round < 3000; round++) {
      for (let count = 0; count <= round % 3; count++) model.act();
      model.stepAndCheck();
    }
    assert.ok(model.incrementalRequests > 500, `only ${model.incrementalRequests} incremental requests`);
  });

test('a fetch visits none of 10,000 idle partitions', () => {
  const scene = new Scene();
  const { assignment, fetcher } = scene;
  const watch = new ConsumerWatch(assignment, { handlerMs: 1000, heartbeatMs: 1000, fetchMs: 1000 });
  const visited = new Set<number>();
  const spy: ProxyHandler<AssignedPartition> = {
    get(target, key) {
      visited.add(target.partition);
      const value: unknown = Reflect.get(target, key);
      return typeof value === 'function' ? value.bind(target) : value;
    },
    set(target, key, value) {
      visited.add(target.partition);
      return Reflect.set(target, key, value);
    },
  };
  scene.lead(10_001, () => 0);
  for (let index = 0; index <= 10_000; index++) assignment.add(new Proxy(newPartition(index), spy));
  assignment.require({ topic: 't', partition: 1 }).isPaused = true;
  let call = fetcher.step(0).calls[0]!;
  assert.equal(visited.size, 10_001);
  visited.clear();

  for (let round = 0; round < 10; round++) {
    const responses = [topicResponse(call, scene.topicId, { records: twoRecords(2 * round, 1) })];
    call.onResponse(newFetchResponse({ sessionId: 7, responses }), round);
    call = fetcher.step(round).calls[0]!;
    const delivery = assignment.take(9)!;
    assert.equal(delivery.nextOffset, 2 * round + 2);
    watch.step({ isUnattended: false, lastHeartbeatMs: undefined, fetchingSinceMs: undefined }, round);
    delivery.done = 2;
    assignment.finish(delivery);
  }

  assert.equal(visited.size, 1);
  assert.equal(assignment.require({ topic: 't', partition: 10_000 }).respondedAtMs, 9);
});
