/** Cases with a steady input, whose output a consumer of committed records watches. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { LineProcess } from '@skarab/bench';
import { text } from '@skarab/client';
import { untilDrained } from '../../../harness/streams/group-progress.ts';
import { load, PARTITIONS, texts } from './inputs.ts';
import { type Application, newApplication, type Stage, type StreamsCase, TIMEOUT_MS, warmUpMs } from './stage.ts';

interface Arrival {
  readonly partition: number;
  readonly atMs: number;
  /** The timestamp of the input, which the output keeps. */
  readonly sentMs: number;
}

/** Writes a record every millisecond, and collects the outputs, until it is disposed. */
async function steadyLoad(
  stage: Stage,
  input: string,
  { output }: Application,
): Promise<{ arrivals: Arrival[] } & AsyncDisposable> {
  const arrivals: Arrival[] = [];
  const producer = stage.kafka.producer();
  const consumer = stage.kafka.consumer({ isolationLevel: 'read_committed', key: text });
  const records = texts(input, Number.POSITIVE_INFINITY);
  consumer.assign(Array.from({ length: PARTITIONS }, (_, partition) => ({ topic: output, partition })));

  const reading = consumer.forEach(({ partition, timestamp }) => {
    arrivals.push({ partition, atMs: Date.now(), sentMs: timestamp });
  });
  let sentMs = Date.now();
  const timer = setInterval(() => {
    for (; sentMs < Date.now(); sentMs++) producer.write({ ...records.next().value, timestamp: sentMs });
  }, 5);

  const dispose = async (): Promise<void> => {
    clearInterval(timer);
    await Promise.all([producer.close(), consumer.close(), reading]);
  };
  return { arrivals, [Symbol.asyncDispose]: dispose };
}

async function stop(member: LineProcess): Promise<void> {
  await member.run('stop', {}, TIMEOUT_MS);
  await member.close();
}

const latencyCase: StreamsCase = {
  name: 'latency',
  about: 'a count at 1,000 records a second: from the input until a consumer of committed records has the output',
  async run(stage, system) {
    const input = `live-${system}`;
    await load(stage.kafka, stage.admin, [input], texts(input, 300_000));
    await using application = await newApplication(stage, system, 'count', input);
    const member = await stage.startMember(system);
    await application.start(member);
    await untilDrained(stage.admin, application.applicationId, [input]);
    await using running = await steadyLoad(stage, input, application);
    await sleep(warmUpMs(stage, system));
    running.arrivals.length = 0;
    await sleep(stage.isQuick ? 2000 : 6000);
    const times = running.arrivals.map(({ atMs, sentMs }) => atMs - sentMs).sort((a, b) => a - b);
    await stop(member);
    return [
      { 'ms, median': times[times.length >> 1]!, 'ms, 99th percentile': times[Math.floor(times.length * 0.99)]! },
    ];
  },
};

/** Kills a member, and returns the seconds until every partition has the output of a later input. */
async function secondsAfterKill(
  arrivals: Arrival[],
  member: LineProcess,
  replace: () => Promise<unknown>,
): Promise<number> {
  const killedMs = Date.now();
  process.kill(member.pid, 'SIGKILL');
  await replace();
  for (;;) {
    const firsts = Array.from({ length: PARTITIONS }, (_, partition) =>
      arrivals.find((one) => one.partition === partition && one.sentMs > killedMs),
    );
    if (!firsts.includes(undefined)) return (Math.max(...firsts.map((first) => first!.atMs)) - killedMs) / 1000;
    if (Date.now() - killedMs > TIMEOUT_MS) throw new Error('the application has not recovered');
    await sleep(100);
  }
}

const killCase: StreamsCase = {
  name: 'kill',
  about:
    'a count of 100,000 keys at 1,000 records a second, with sessions of 6 seconds: seconds without progress after kill -9',
  async run(stage, system) {
    const input = `killed-${system}`;
    await load(stage.kafka, stage.admin, [input], texts(input, 300_000));
    await using application = await newApplication(stage, system, 'count', input);
    const first = await stage.startMember(system);
    await application.start(first);
    await untilDrained(stage.admin, application.applicationId, [input]);
    await using running = await steadyLoad(stage, input, application);
    await sleep(2000);

    let second!: LineProcess;
    const restarted = await secondsAfterKill(running.arrivals, first, async () => {
      second = await stage.startMember(system);
      await application.start(second);
    });
    const other = await stage.startMember(system);
    await application.start(other, { machine: 'b' });
    await sleep(4000);

    const replaced = await secondsAfterKill(running.arrivals, second, async () => {});
    await stop(other);
    return [
      { 's, if the only member is started again': restarted, 's, if the other of two members takes over': replaced },
    ];
  },
};

export const liveCases: readonly StreamsCase[] = [latencyCase, killCase];
