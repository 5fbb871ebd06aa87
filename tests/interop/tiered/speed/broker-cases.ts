/**
 * The cases that compare the two systems. Each measured read has its own topic or segment, so no cache has its records.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Results, resetPeak, residentOf } from '@skarab/bench';
import { MIB, RECORD_BYTES, type Stage, waitFor } from './stage.ts';

export interface Effort {
  readonly rounds: number;
  /** A topic has four segments. */
  readonly segmentBytes: number;
  /** The length of one measurement of latency. */
  readonly seconds: number;
  /** How long each kind of load runs before it is measured. */
  readonly warmUpMs: number;
}

export interface BrokerCase {
  readonly name: string;
  readonly about: string;
  run(stage: Stage, runSize: Effort): Promise<Results[]>;
}

/** The label of a result that is meaningful only for Skarab. */
export const ON_EVENT_LOOP = 'event loop CPU ms for each MB';

const SEGMENTS = 4;
const PRODUCE_RATE = 2000;

const peakOf = ({ node }: Stage): Results => ({ 'peak MiB': residentOf(node.pid!)!.peakMiB });

async function inRounds<Result>(rounds: number, run: (round: number) => Promise<Result>): Promise<Result[]> {
  const results: Result[] = [];
  for (let round = 0; round < rounds; round++) results.push(await run(round));
  return results;
}

async function warmUp({ warmUpMs }: Effort, run: () => Promise<unknown>): Promise<void> {
  const endMs = performance.now() + warmUpMs;
  do await run();
  while (performance.now() < endMs);
}

/** Returns the topics with old data, which are created when a case first needs them. The last one is for warming up. */
async function oldTopics(stage: Stage, { rounds, segmentBytes }: Effort): Promise<string[]> {
  const existing = (await stage.admin.listTopics()).map(({ name }) => name);
  return inRounds(rounds + 1, async (round) => {
    if (!existing.includes(`old-${round}`)) await stage.fill(`old-${round}`, SEGMENTS, segmentBytes);
    return `old-${round}`;
  });
}

/** Returns a tiered topic with small segments. Copying them also warms up that code. */
async function smallTopic(stage: Stage): Promise<string> {
  if ((await stage.admin.listTopics()).some(({ name }) => name === 'small')) return 'small';
  await stage.fill('small', 16, 8 * MIB);
  await stage.moveToStore(['small']);
  return 'small';
}

async function backlog(stage: Stage, runSize: Effort): Promise<Results[]> {
  const { store, admin, node } = stage;
  const topics = await oldTopics(stage, runSize);
  await admin.createTopics({ name: 'live', assignment: [[1]] });

  const measure = async (rate = PRODUCE_RATE) => {
    const [startMs, startCpu, startBytes] = [performance.now(), stage.cpuSeconds, store.receivedBytes];
    const startLoop = stage.eventLoopSeconds;
    const result = await stage.load('open-loop', 'live', { rate, linger: 0, follow: false, seconds: runSize.seconds });
    assert.equal(result['failures'], 0);
    const [seconds, bytes] = [(performance.now() - startMs) / 1000, store.receivedBytes - startBytes];
    const [cores, loop] = [(stage.cpuSeconds - startCpu) / seconds, (stage.eventLoopSeconds - startLoop) / seconds];
    return { p99: result['ackP99Ms']!, copied: bytes / 1e6 / seconds, cores, loop };
  };

  await smallTopic(stage);
  store.reserve(topics.length * SEGMENTS * runSize.segmentBytes);
  await warmUp(runSize, () => measure(5 * PRODUCE_RATE));
  execFileSync('sync');
  const before = await inRounds(runSize.rounds, () => measure());
  resetPeak(node.pid!);
  const startBytes = store.receivedBytes;
  await stage.configure(topics, { 'remote.storage.enable': true });
  await waitFor('the first copy', async () => store.receivedBytes > startBytes + 32 * MIB);

  const during = await inRounds(runSize.rounds, () => measure());
  return during.map(({ p99, copied, cores, loop }, round) => ({
    'ms of p99 without copying': before[round]!.p99,
    'ms of p99 while copying': p99,
    'copied MB/s': copied,
    'CPU ms for each copied MB': (1000 * (cores - before[round]!.cores)) / copied,
    [ON_EVENT_LOOP]: (1000 * (loop - before[round]!.loop)) / copied,
    ...peakOf(stage),
  }));
}

async function read(stage: Stage, runSize: Effort): Promise<Results[]> {
  const topics = await oldTopics(stage, runSize);
  await stage.moveToStore(topics);
  const measure = async (topic: string): Promise<Results> => {
    execFileSync('sync');
    resetPeak(stage.node.pid!);
    const [startCpu, startLoop, startRequests] = [stage.cpuSeconds, stage.eventLoopSeconds, stage.store.counts['GET']!];
    const records = (SEGMENTS * runSize.segmentBytes) / RECORD_BYTES;
    const { bytes, seconds } = await stage.load('consume', topic, { records });
    return {
      'MB/s': bytes! / 1e6 / seconds!,
      'CPU ms for each MB': (1e9 * (stage.cpuSeconds - startCpu)) / bytes!,
      [ON_EVENT_LOOP]: (1e9 * (stage.eventLoopSeconds - startLoop)) / bytes!,
      'requests for each GiB': ((stage.store.counts['GET']! - startRequests) * 1024 * MIB) / bytes!,
      ...peakOf(stage),
    };
  };
  await warmUp(runSize, () => measure(topics.at(-1)!));
  return inRounds(runSize.rounds, (round) => measure(topics[round]!));
}

async function firstRecord(stage: Stage): Promise<Results[]> {
  const topic = await smallTopic(stage);
  const runs = await inRounds(15, async (segment): Promise<Results> => {
    await using consumer = stage.kafka.consumer({ autoOffsetReset: 'none' });
    await sleep(300);
    const startMs = performance.now();
    // Backwards, because a reader in sequence would have the next segment loaded ahead.
    consumer.assign([{ topic, partition: 0, offset: (((14.1 - segment) * 8 * MIB) / RECORD_BYTES) | 0 }]);
    for await (const _ of consumer) break;
    return { 'ms until the first record': performance.now() - startMs };
  });
  return runs.slice(6);
}

async function addBroker(stage: Stage, runSize: Effort): Promise<Results[]> {
  const { admin, cluster } = stage;
  const [tiered] = await oldTopics(stage, runSize);
  await stage.moveToStore([tiered!]);
  await stage.fill('local', SEGMENTS, runSize.segmentBytes);
  await cluster.node(2).start();
  execFileSync('sync');

  const assign = async (topic: string, replicas: number[]): Promise<void> => {
    await admin.alterPartitionReassignments({ topic, partition: 0, replicas });
    const count = async () => (await admin.describeTopics(topic)).partitions[0]!.inSyncReplicas.length;
    await waitFor(`${topic} to move`, async () => (await count()) === replicas.length, 20);
  };

  const measure = async (topic: string): Promise<number> => {
    const startMs = performance.now();
    await assign(topic, [1, 2]);
    const tookMs = performance.now() - startMs;
    await assign(topic, [1]);
    await sleep(500);
    execFileSync('sync');
    return tookMs;
  };

  const runs = await inRounds(runSize.rounds + 1, async () => ({
    'ms without tiering': await measure('local'),
    'ms with tiering': await measure(tiered!),
  }));
  await cluster.node(2).kill();
  return runs.slice(1);
}

export const brokerCases: readonly BrokerCase[] = [
  { name: 'backlog', about: 'a producer sends 2,000 records a second while old partitions are copied', run: backlog },
  { name: 'read', about: 'one Java consumer reads a partition from the store', run: read },
  { name: 'first-record', about: 'a new consumer starts inside a segment that nobody has read', run: firstRecord },
  { name: 'add-broker', about: 'until a new replica of a partition is in sync', run: addBroker },
];
