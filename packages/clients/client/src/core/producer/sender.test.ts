/** The rules that others got wrong, each against partitions that judge batches as brokers do. */
import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import { randomUuid, seededRandom, TransportError } from '@skarab/base';
import { ClusterMetadata } from '@skarab/connections';
import {
  ErrorCode,
  newMetadataResponse,
  newMetadataResponseBroker,
  newMetadataResponsePartition,
  newMetadataResponseTopic,
} from '@skarab/protocol';
import { RecordBatch } from '@skarab/records';
import { seeds } from '../../../../../../tests/harness/seeds.ts';
import { ScriptedPartitions } from '../../testing/scripted-partitions.ts';
import type { PartitionQueue } from './partition-queue.ts';
import { ProducerBatch } from './producer-batch.ts';
import { MAX_PRODUCER_EPOCH } from './producer-identity.ts';
import { type ProduceCall, Sender, type SenderSettings } from './sender.ts';
import { TopicQueues } from './topic-queues.ts';

const settings: SenderSettings = {
  acks: -1,
  isIdempotent: true,
  transactionalId: undefined,
  lingerMs: 5,
  isEager: true,
  deliveryTimeoutMs: 120_000,
  requestTimeoutMs: 30_000,
  retries: 0x7fffffff,
  maxRequestSize: 1 << 20,
  maxInFlightRequests: 5,
  retryBackoffMs: 100,
  retryBackoffMaxMs: 1000,
};
const lost = new TransportError('DISCONNECTED', 'connection reset', { retriable: true });
const uuids = seededRandom(1);

/** A producer of the topic `t` with one record in each batch, and the partitions it writes to. */
class Bench {
  readonly metadata = new ClusterMetadata();
  readonly cluster: ScriptedPartitions;
  readonly sender: Sender;
  readonly queues: readonly PartitionQueue[];
  /** `value` or `value!CODE`, in the order of the outcomes. */
  readonly outcomes: string[] = [];
  nowMs = 0;
  topicId = randomUuid(uuids.bytes);
  #leaderEpoch = 0;

  constructor(partitions = 1, overrides: Partial<SenderSettings> = {}) {
    this.cluster = new ScriptedPartitions(partitions);
    this.sender = new Sender({ ...settings, ...overrides }, this.metadata, seededRandom(1));
    if (overrides.isIdempotent !== false) this.sender.identity = { producerId: 7, producerEpoch: 0 };
    const options = { batchSize: 100, ignoreKeys: false, adaptivePartitioning: true };
    const topic = new TopicQueues('t', options, seededRandom(1));
    topic.resize(partitions);
    this.queues = topic.partitions;
    this.announce();
  }

  /** Has the client receive the current leaders. */
  announce(): void {
    this.#leaderEpoch++;
    const partitions = this.cluster.partitions.map(({ leader: leaderId }, partitionIndex) =>
      newMetadataResponsePartition({ partitionIndex, leaderId, leaderEpoch: this.#leaderEpoch }),
    );
    const brokers = [1, 2].map((nodeId) => newMetadataResponseBroker({ nodeId, host: 'h', port: nodeId }));
    const topics = [newMetadataResponseTopic({ name: 't', topicId: this.topicId, partitions })];
    this.metadata.apply(newMetadataResponse({ brokers, topics }));
  }

  write(value: string, partition = 0, records = 1): void {
    const batch = new ProducerBatch({}, { fullBytes: 1000, maxBytes: 1000 }, Buffer.alloc(1000), this.nowMs, 1);
    for (let i = 0; i < records; i++)
      batch.append({ timestamp: 1, key: null, value: records === 1 ? value : `${value}${i}` }, undefined);
    this.queues[partition]!.add(batch);
    this.sender.activate(this.queues[partition]!);
  }

  step(): readonly ProduceCall[] {
    const { calls } = this.sender.step(this.nowMs);
    this.#note();
    return calls;
  }

  /** Has the broker process a request, and the client receive the response unless it is lost. */
  deliver(call: ProduceCall, isResponseLost = false): void {
    const response = this.cluster.respond(call);
    if (isResponseLost) this.sender.onFailure(call, lost, this.nowMs);
    else this.sender.onResponse(call, response, this.nowMs);
    this.#note();
  }

  /** The request never arrives. */
  lose(call: ProduceCall): void {
    this.sender.onFailure(call, lost, this.nowMs);
    this.#note();
  }

  /** Has the partitions acknowledge a first batch, so that they know the producer. */
  introduce(): void {
    for (const partition of this.queues.keys()) this.write('0', partition);
    this.finish();
  }

  /** Sends until all batches have their outcome. */
  finish(): void {
    for (let turns = 0; !this.sender.isIdle; turns++) {
      assert.ok(turns < 1000, 'the producer is stuck');
      for (const call of this.step()) this.deliver(call);
      this.nowMs += 50;
    }
  }

  log(partition = 0): string {
    return this.cluster.partitions[partition]!.values.join(' ');
  }

  #note(): void {
    for (const { batch, error } of this.sender.settled.splice(0))
      this.outcomes.push(`${valuesOf(batch)[0]}${error === undefined ? '' : `!${error.code}`}`);
  }
}

function valuesOf(batch: ProducerBatch): string[] {
  return [...new RecordBatch(batch.bytes).records()].map(({ value }) => String(value));
}

test('a lost response is repeated without a second copy, and the order is kept', () => {
  const bench = new Bench();
  bench.introduce();
  const calls = ['a', 'b', 'c', 'd', 'e'].map((value) => {
    bench.write(value);
    bench.sender.isFlushing = true;
    return bench.step()[0]!;
  });
  bench.write('f');
  assert.equal(bench.step().length, 0, 'five requests are in flight');
  bench.deliver(calls[0]!);
  bench.deliver(calls[1]!, true);
  for (const call of calls.slice(2)) bench.deliver(call);
  bench.finish();
  assert.equal(bench.log(), '0 a b c d e f');
});

test('a batch that may have been written does not fail because of an authentication error', () => {
  const rejected = new TransportError('AUTHENTICATION', 'the identity provider is down');
  const bench = new Bench();
  bench.write('a');
  bench.deliver(bench.step()[0]!, true);
  bench.nowMs += 200;
  bench.sender.onFailure(bench.step()[0]!, rejected, bench.nowMs);
  bench.finish();
  bench.write('b');
  bench.sender.onFailure(bench.step()[0]!, rejected, bench.nowMs);
  bench.finish();
  assert.deepEqual(bench.outcomes, ['a', 'b!AUTHENTICATION']);
  assert.equal(bench.log(), 'a');
});

test('a lost request makes later batches wait, and all arrive in order', () => {
  const bench = new Bench();
  bench.introduce();
  bench.sender.isFlushing = true;

  const calls = ['a', 'b', 'c', 'd'].map((value) => {
    bench.write(value);
    return bench.step()[0]!;
  });
  bench.lose(calls[0]!);
  for (const call of calls.slice(1)) bench.deliver(call);
  bench.write('e');
  bench.nowMs += 200;

  const [retry, ...others] = bench.step();
  assert.deepEqual(
    [retry!.batches.length, others.length, bench.step().length],
    [1, 0, 0],
    'only the oldest is repeated',
  );

  bench.deliver(retry!);
  bench.finish();
  assert.equal(bench.log(), '0 a b c d e');
});

test('only the refused partition is repeated, at its new leader', () => {
  const bench = new Bench(2);
  bench.write('a', 0);
  bench.write('b', 1);
  const [call] = bench.step();
  bench.cluster.partitions[1]!.leader = 2;
  bench.deliver(call!);
  const waiting = bench.sender.step(bench.nowMs);
  assert.deepEqual([waiting.calls.length, waiting.needsMetadata], [0, true]);
  bench.announce();
  const [retry] = bench.step();
  assert.deepEqual([retry!.nodeId, retry!.batches.length], [2, 1]);
  bench.deliver(retry!);
  assert.deepEqual([bench.log(0), bench.log(1), bench.outcomes.length], ['a', 'b', 2]);
});

test('goes to the leader that the error response names', () => {
  const bench = new Bench();
  bench.write('a');
  const [call] = bench.step();
  bench.cluster.partitions[0]!.leader = 2;
  const response = bench.cluster.respond(call!);
  response.responses[0]!.partitionResponses[0]!.currentLeader = { leaderId: 2, leaderEpoch: 9 };
  bench.sender.onResponse(call!, response, 0);
  assert.equal(bench.step()[0]?.nodeId, 2);
});

test('a batch that was given up and arrives late is not written after later ones', () => {
  const bench = new Bench(1, { deliveryTimeoutMs: 1000 });
  bench.sender.isFlushing = true;
  bench.write('0');
  bench.deliver(bench.step()[0]!);
  bench.write('a');
  const [late] = bench.step();
  bench.nowMs = 1000;
  bench.step();
  assert.deepEqual(bench.outcomes, ['0', 'a!TIMEOUT'], 'the caller is notified in time');
  bench.write('b');
  const [next] = bench.step();
  bench.deliver(next!);
  bench.lose(late!);
  bench.finish();
  assert.equal(bench.log(), '0 b');
  bench.cluster.respond(late!);
  assert.equal(bench.log(), '0 b');
});

test('a batch that was given up but written leaves no gap', () => {
  const bench = new Bench(1, { deliveryTimeoutMs: 1000 });
  bench.write('a');
  const [late] = bench.step();
  bench.nowMs = 1000;
  bench.step();
  bench.deliver(late!);
  bench.write('b');
  const [next] = bench.step();
  assert.equal(next!.batches[0]!.batch.baseSequence, 1);
  bench.deliver(next!);
  assert.equal(bench.log(), 'a b');
});

test('DUPLICATE_SEQUENCE_NUMBER is a success without an offset', () => {
  const bench = new Bench();
  bench.write('a');
  const [call] = bench.step();
  const response = bench.cluster.respond(call!);
  Object.assign(response.responses[0]!.partitionResponses[0]!, {
    errorCode: ErrorCode.DUPLICATE_SEQUENCE_NUMBER,
    baseOffset: -1n,
  });
  bench.sender.onResponse(call!, response, 0);
  const [settled] = bench.sender.settled;
  assert.deepEqual([settled!.error, settled!.baseOffset], [undefined, -1]);
});

test('continues after the broker has forgotten the producer', () => {
  const bench = new Bench();
  bench.write('a');
  const [call] = bench.step();
  const response = bench.cluster.respond(call!);
  response.responses[0]!.partitionResponses[0]!.errorCode = ErrorCode.UNKNOWN_PRODUCER_ID;
  bench.cluster.partitions[0]!.values.length = 0;
  bench.sender.onResponse(call!, response, 0);
  bench.finish();
  assert.equal(bench.log(), 'a');
});

test('requests another producer ID only once when an epoch cannot be raised', () => {
  const bench = new Bench();
  bench.sender.identity = { producerId: 7, producerEpoch: MAX_PRODUCER_EPOCH };
  bench.write('a');
  const [call] = bench.step();
  const response = bench.cluster.respond(call!);
  response.responses[0]!.partitionResponses[0]!.errorCode = ErrorCode.UNKNOWN_PRODUCER_ID;
  bench.sender.onResponse(call!, response, 0);
  bench.nowMs = 1000;
  assert.equal(bench.sender.step(bench.nowMs).needsIdentity, true);
  bench.sender.identity = { producerId: 8, producerEpoch: 0 };
  const { calls, needsIdentity } = bench.sender.step(bench.nowMs);
  assert.deepEqual([calls.length, needsIdentity], [1, false]);
  const { producerId, producerEpoch } = new RecordBatch(Buffer.from(calls[0]!.batches[0]!.batch.bytes));
  assert.deepEqual([Number(producerId), producerEpoch], [8, 0]);
});

test('a batch that is too large is split until it fits', () => {
  const bench = new Bench();
  bench.cluster.partitions[0]!.maxRecords = 2;
  bench.sender.isFlushing = true;
  bench.write('a', 0, 7);
  bench.write('b');
  const calls = [...bench.step(), ...bench.step()];
  for (const call of calls) bench.deliver(call);
  bench.finish();
  assert.equal(bench.log(), 'a0 a1 a2 a3 a4 a5 a6 b');
});

test('the parts of a batch count as much memory as the whole', () => {
  const bench = new Bench();
  bench.write('a', 0, 7);
  const { batch } = bench.step()[0]!.batches[0]!;
  const parts = batch.split()!;
  const [first] = parts;
  first!.number({ producerId: 7, producerEpoch: 0 }, 0);
  const sizes = [...first!.split()!, parts[1]!].map(({ countedBytes }) => countedBytes);
  assert.equal(sizes[0]! + sizes[1]! + sizes[2]!, batch.countedBytes);
});

test('no batch overtakes the first one, also after the producer ID or the topic has changed', () => {
  const bench = new Bench();
  const partition = bench.cluster.partitions[0]!;
  partition.maxRecords = 2;
  bench.sender.isFlushing = true;

  const changes = [
    () => {},
    () => {
      bench.sender.identity = { producerId: 8, producerEpoch: 0 };
    },
    () => {
      bench.topicId = randomUuid(uuids.bytes);
      bench.announce();
    },
  ];

  for (const change of changes) {
    change();
    partition.forget();
    partition.values.length = 0;
    bench.write('a', 0, 3);
    bench.write('b');
    for (const call of [...bench.step(), ...bench.step()]) bench.deliver(call);
    bench.finish();
    assert.equal(bench.log(), 'a0 a1 a2 b');
  }
});

test('no batch overtakes the first one after the broker has forgotten an idle producer', () => {
  const bench = new Bench();
  const partition = bench.cluster.partitions[0]!;
  bench.introduce();
  partition.forget();
  bench.nowMs += 3_600_000;
  partition.maxRecords = 2;
  bench.sender.isFlushing = true;
  bench.write('a', 0, 3);
  for (const value of ['b', 'c', 'd', 'e']) bench.write(value);
  for (const call of Array.from({ length: 5 }, () => bench.step()).flat()) bench.deliver(call);
  bench.finish();
  assert.equal(bench.log(), '0 a0 a1 a2 b c d e');
});

test('one request in flight keeps the order even if the broker forgets an active producer', () => {
  const bench = new Bench(1, { maxInFlightRequests: 1 });
  const partition = bench.cluster.partitions[0]!;
  bench.introduce();
  // As after records with timestamps older than `producer.id.expiration.ms`.
  partition.forget();
  partition.maxRecords = 2;
  bench.sender.isFlushing = true;
  bench.write('a', 0, 3);
  for (const value of ['b', 'c']) bench.write(value);
  for (const call of Array.from({ length: 3 }, () => bench.step()).flat()) bench.deliver(call);
  bench.finish();
  assert.equal(bench.log(), '0 a0 a1 a2 b c');
});

test('five batches in flight keep their order when an old broker has forgotten the producer', () => {
  const bench = new Bench();
  const partition = bench.cluster.partitions[0]!;
  partition.refusesForgotten = true;
  bench.introduce();
  partition.forget();
  bench.sender.isFlushing = true;
  const calls = ['a', 'b', 'c', 'd', 'e'].flatMap((value) => {
    bench.write(value);
    return bench.step();
  });
  assert.equal(calls.length, 5);
  for (const call of calls) bench.deliver(call);
  bench.finish();
  assert.equal(bench.log(), '0 a b c d e');
});

test('a record that is too large fails alone', () => {
  const bench = new Bench();
  bench.cluster.partitions[0]!.maxRecords = 0;
  bench.write('a');
  bench.deliver(bench.step()[0]!);
  bench.cluster.partitions[0]!.maxRecords = 9;
  bench.write('b');
  bench.finish();
  assert.equal(bench.log(), 'b');
  assert.match(bench.outcomes[0]!, /MESSAGE_TOO_LARGE/);
});

test('incomplete batches wait only while a request is in flight', () => {
  const bench = new Bench();
  bench.introduce();
  const startMs = bench.nowMs;
  bench.write('a');
  assert.equal(bench.step().length, 1);
  bench.write('b');
  const { calls, wakeAtMs } = bench.sender.step(startMs + 1);
  assert.deepEqual([calls.length, wakeAtMs], [0, startMs + 5]);
  assert.equal(bench.sender.step(startMs + 5).calls.length, 1);
  const strict = new Bench(1, { isEager: false });
  strict.write('a');
  assert.equal(strict.step().length, 0);
});

test('asks for another step only if it has left batches behind', () => {
  const bench = new Bench(2, { maxRequestSize: 100 });
  bench.introduce();

  const step = (): unknown => {
    const { calls, hasMore } = bench.sender.step(bench.nowMs);
    return [calls.flatMap(({ batches }) => batches.map(({ batch }) => valuesOf(batch)[0])).join(), hasMore];
  };

  bench.sender.isFlushing = true;
  bench.write('a');
  bench.write('b');
  assert.deepEqual(
    [step(), step()],
    [
      ['a', true],
      ['b', false],
    ],
  );

  // A request has room for one batch, and partitions are served in rotation.
  bench.write('c');
  bench.write('d');
  bench.write('e', 1);
  assert.deepEqual(
    [step(), step(), step()],
    [
      ['c', true],
      ['e', true],
      ['d', false],
    ],
  );
});

test('random losses, rejections and moves: acknowledged records exactly once and in order', () => {
  for (const seed of seeds(60, [0])) runRandom(seed);
});

function runRandom(seed: number): void {
  const random = seededRandom(seed);
  const bench = new Bench(2, { deliveryTimeoutMs: seed % 3 === 0 ? 1500 : 120_000, isEager: seed % 2 === 0 });
  if (seed % 5 === 0) for (const partition of bench.cluster.partitions) partition.maxRecords = 2;
  const acknowledged = new Set<string>();
  const inFlight: ProduceCall[] = [];
  const late: ProduceCall[] = [];

  const note = (): void => {
    for (const { batch, error } of bench.sender.settled.splice(0))
      if (error === undefined) for (const value of valuesOf(batch)) acknowledged.add(value);
  };
  let written = 0;

  for (let turn = 0; turn < 400 || !bench.sender.isIdle; turn++) {
    assert.ok(turn < 5000, `seed ${seed}: stuck`);
    const isOver = turn >= 400;
    if (!isOver && random.next() < 0.6) bench.write(`${written++}.`, random.int(2), 1 + random.int(3));
    if (random.next() < 0.05) bench.cluster.partitions[random.int(2)]!.leader = 1 + random.int(2);
    const { calls, needsMetadata } = bench.sender.step(bench.nowMs);
    inFlight.push(...calls);
    if (needsMetadata && random.next() < 0.5) bench.announce();
    note();
    if (late.length > 0 && random.next() < 0.2) bench.cluster.respond(late.shift()!);

    // Brokers respond in order, but each at its own pace.
    const call = inFlight.find((candidate) => random.next() < 0.5 || candidate === inFlight.at(-1));

    if (call !== undefined && inFlight.find(({ nodeId }) => nodeId === call.nodeId) === call) {
      const outcome = isOver ? 1 : random.next();
      if (outcome < 0.1) {
        // The connection breaks: no later request of it gets a response either, and some requests arrive late.
        for (const broken of inFlight.filter(({ nodeId }) => nodeId === call.nodeId)) {
          const arrival = random.int(4);
          if (arrival < 2) bench.cluster.respond(broken);
          if (arrival === 2) late.push(broken);
          bench.sender.onFailure(broken, lost, bench.nowMs);
          inFlight.splice(inFlight.indexOf(broken), 1);
        }
      } else {
        bench.sender.onResponse(call, bench.cluster.respond(call), bench.nowMs);
        inFlight.splice(inFlight.indexOf(call), 1);
      }
    }

    note();
    bench.nowMs += random.int(40);
  }

  for (const partition of bench.cluster.partitions) {
    const numbers = partition.values.map((value) => Number.parseFloat(value));
    assert.deepEqual(numbers, [...new Set(numbers)], `seed ${seed}: written twice`);
    assert.deepEqual(
      numbers,
      [...numbers].sort((a, b) => a - b),
      `seed ${seed}: out of order`,
    );
  }

  const stored = new Set(bench.cluster.partitions.flatMap(({ values }) => values));
  for (const value of acknowledged) assert.ok(stored.has(value), `seed ${seed}: ${value} was lost`);
}

test('expires a batch at exactly the time that it asked to be woken at, whatever the rounding', () => {
  const random = seededRandom(1);
  for (let i = 0; i < 100; i++) {
    const bench = new Bench();
    bench.nowMs = Math.exp(10 * random.next());
    bench.write('a');
    const { wakeAtMs } = bench.sender.step(bench.nowMs);
    assert.equal(bench.sender.step(wakeAtMs).wakeAtMs, Number.POSITIVE_INFINITY);
  }
});
