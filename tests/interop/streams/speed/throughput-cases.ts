/** Cases in which one member works off a backlog: an input, or a changelog. */
import assert from 'node:assert/strict';
import { cpuSecondsOf, type LineProcess, type Results, resetPeak, residentOf } from '@skarab/bench';
import { untilDrained } from '../../../harness/streams/group-progress.ts';
import { kilobytes, load, nexmark, PARTITIONS, texts } from './inputs.ts';
import { newApplication, type Stage, type StreamsCase, TIMEOUT_MS, warmUpMs } from './stage.ts';

interface Backlog {
  readonly input: string;
  readonly topics: readonly string[];
  readonly count: number;
  records(count: number): Parameters<typeof load>[3];
}

const plain = (input: string, count: number): Backlog => ({
  input,
  topics: [input],
  count,
  records: (n) => texts(input, n),
});
const bids = (input: string, count: number): Backlog => ({
  input,
  topics: [`${input}-bids`],
  count,
  records: (n) => nexmark(input, 'bids', n),
});
const auctions: Backlog = {
  input: 'site',
  topics: ['site-persons', 'site-auctions'],
  count: 400_000,
  records: (n) => nexmark('site', 'persons and auctions', n),
};

const countOf = ({ isQuick }: Stage, { count }: Backlog): number => (isQuick ? count / 5 : count);

async function prepare(stage: Stage, backlog: Backlog): Promise<void> {
  const { kafka, admin } = stage;
  if ((await admin.listTopics()).some(({ name }) => name === backlog.topics[0])) return;
  await load(kafka, admin, backlog.topics, backlog.records(countOf(stage, backlog)));
}

/**
 * Measures until the last offset is committed. The CPU time includes the start, because some tasks work before all run.
 */
async function drain(
  stage: Stage,
  system: string,
  member: LineProcess,
  topology: string,
  backlog: Backlog,
): Promise<Results> {
  await using application = await newApplication(stage, system, topology, backlog.input);
  resetPeak(member.pid);
  const startSeconds = cpuSecondsOf(member.pid)!;
  await application.start(member, { threads: ['slow', 'long-tail'].includes(topology) ? PARTITIONS : 1 });

  const startMs = performance.now();
  await untilDrained(stage.admin, application.applicationId, backlog.topics);
  const [seconds, cpuSeconds] = [(performance.now() - startMs) / 1000, cpuSecondsOf(member.pid)! - startSeconds];
  const { peakMiB } = residentOf(member.pid)!;
  const results = await member.run('stop', {}, TIMEOUT_MS);
  assert.ok(!Object.keys(results).some((name) => name.includes('dropped.records')), 'records were dropped');

  const ends = await stage.admin.listOffsets(
    Array.from({ length: PARTITIONS }, (_, partition) => ({ topic: application.output, partition })),
  );
  const count = countOf(stage, backlog);
  return {
    'records per CPU second': count / cpuSeconds,
    'records per second': count / seconds,
    'MiB at the peak': peakMiB,
    'offsets of output': ends.reduce((sum, { offset }) => sum + offset, 0),
  };
}

function backlogCase(name: string, about: string, backlog: Backlog): StreamsCase {
  return {
    name,
    about: `${about}; ${backlog.count.toLocaleString('en')} records`,
    prepare: (stage) => prepare(stage, backlog),
    async run(stage, system) {
      const member = await stage.startMember(system);
      const endMs = performance.now() + warmUpMs(stage, system);
      while (performance.now() < endMs) await drain(stage, system, member, name, backlog);
      const rounds: Results[] = [];
      while (rounds.length < stage.rounds) rounds.push(await drain(stage, system, member, name, backlog));
      await member.close();
      return rounds;
    },
  };
}

const SLOW = { jvm: plain('few', 2000), skarab: plain('many', 50_000) };

const slowCase: StreamsCase = {
  name: 'slow',
  about: 'each record waits 10 ms; Java has a thread for each of the four partitions, and we have 64 calls for each',
  async run(stage, system) {
    const backlog = SLOW[system as 'jvm'];
    await prepare(stage, backlog);
    const member = await stage.startMember(system);
    const results = await drain(stage, system, member, 'slow', backlog);
    await member.close();
    return [{ 'records per second': results['records per second']! }];
  },
};

const LONG_TAIL = { jvm: plain('more', 4000), skarab: plain('most', 300_000) };
/** The mean duration of a call, if 999 take 20 ms and one takes a second. */
const MEAN_CALL_SECONDS = 0.02098;

const longTailCase: StreamsCase = {
  name: 'long-tail',
  about: 'one call in 1,000 takes a second and the others 20 ms; a slot is a thread of Java, or one of our 256 calls',
  async run(stage, system) {
    const backlog = LONG_TAIL[system as 'jvm'];
    await prepare(stage, backlog);
    const member = await stage.startMember(system);
    const rate = (await drain(stage, system, member, 'long-tail', backlog))['records per second']!;
    await member.close();
    const slots = system === 'jvm' ? PARTITIONS : 64 * PARTITIONS;
    return [{ 'records per second': rate, '% of the slots in use': (100 * rate * MEAN_CALL_SECONDS) / slots }];
  },
};

const restoreCase: StreamsCase = {
  name: 'restore',
  about: 'a new process restores 1 GB, in a million records with keys in no order, until its tasks run',
  async run(stage, system) {
    const { kafka, admin, isQuick } = stage;
    const input = `empty-${system}`;
    await admin.createTopics({ name: input, partitions: PARTITIONS });
    await using application = await newApplication(stage, system, 'table', input);
    const changelog = `${application.applicationId}-values-changelog`;
    await load(kafka, admin, [changelog], kilobytes(changelog, isQuick ? 200_000 : 1_000_000));
    const member = await stage.startMember(system);
    const [startMs, startSeconds] = [performance.now(), cpuSecondsOf(member.pid)!];
    await application.start(member);
    const results = {
      seconds: (performance.now() - startMs) / 1000,
      'CPU seconds': cpuSecondsOf(member.pid)! - startSeconds,
      'MiB at the peak': residentOf(member.pid)!.peakMiB,
    };
    await member.run('stop', {}, TIMEOUT_MS);
    await member.close();
    return [results];
  },
};

const BIDS = bids('site', 1_000_000);
const FEWER_BIDS = bids('small', 250_000);

export const throughputCases: readonly StreamsCase[] = [
  backlogCase('map', 'upper case of 100 bytes', plain('texts', 1_500_000)),
  backlogCase('count', 'a count of 100,000 keys', plain('keys', 600_000)),
  backlogCase('q0', 'Nexmark: bids are decoded and encoded', BIDS),
  backlogCase('q3', 'Nexmark: auctions of one category are joined with the table of their sellers', auctions),
  backlogCase('q5', 'Nexmark: the auction with the most bids in hopping windows', FEWER_BIDS),
  backlogCase('q7', 'Nexmark: the highest bid in tumbling windows', FEWER_BIDS),
  backlogCase('q11', 'Nexmark: the bids in each session of a bidder', FEWER_BIDS),
  slowCase,
  longTailCase,
  restoreCase,
];
