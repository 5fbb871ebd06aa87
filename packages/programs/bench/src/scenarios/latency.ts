/**
 * Measures latency with the official client, in open loops and in closed loops. An open loop sends at a fixed rate, and
 * measures from the scheduled send time.
 */
import type { MetricName } from '../report/metrics.ts';
import { measure } from './measure.ts';
import type { LoadScenario } from './scenario.ts';

const SIZE = 1024;
const PARTITIONS = 12;

interface OpenLoop {
  readonly name: string;
  readonly about: string;
  readonly metrics: readonly MetricName[];
  readonly options: Readonly<Record<string, string | number>>;
  readonly isFollowed: boolean;
}

function openLoop({ name, about, metrics, options, isFollowed }: OpenLoop): LoadScenario {
  return {
    kind: 'load',
    name,
    about,
    metrics: [...metrics, 'brokerUsPerRecord', 'brokerCores', 'clientCores', 'delayedAcks'],
    set: 'full',
    needsStorage: isFollowed,
    partitions: PARTITIONS,
    lengthFactor: 2,
    run: ({ server, topic, loads, seconds }) => {
      const all = {
        ...server.access,
        topic,
        size: SIZE,
        partitions: PARTITIONS,
        seconds,
        leadSeconds: 0.1,
        follow: isFollowed,
      };
      return measure(loads.driver, 'open-loop', { ...all, ...options }, server.pids);
    },
  };
}

const endToEnd = (rate: number, linger: number): LoadScenario =>
  openLoop({
    name: `open-loop-${rate / 1000}k${linger === 0 ? '' : `-linger${linger}`}`,
    about:
      `One producer sends ${rate.toLocaleString('en')} records of 1 KiB a second, however slow the responses are (linger ${linger} ms, acks=all, ` +
      `${PARTITIONS} partitions), and one consumer follows: time from a record's scheduled send time until it is consumed.`,
    metrics: ['p99Ms', 'p50Ms', 'p999Ms', 'ackP50Ms', 'ackP99Ms'],
    options: { rate, linger },
    isFollowed: true,
  });

function closedLoop(acks: 'all' | '1'): LoadScenario {
  return {
    kind: 'load',
    name: `closed-loop${acks === 'all' ? '' : '-acks1'}`,
    about: `One producer with one record of 1 KiB in flight, acks=${acks}: time until it is acknowledged.`,
    metrics: [
      'p99Ms',
      'p50Ms',
      'p999Ms',
      'recordsPerSecond',
      'brokerUsPerRecord',
      'brokerCores',
      'clientCores',
      'delayedAcks',
    ],
    set: 'full',
    needsStorage: false,
    partitions: 1,
    run: ({ server, topic, loads, seconds }) => {
      const options = { ...server.access, topic, size: SIZE, acks, linger: 0, seconds };
      return measure(loads.driver, 'closed-loop', options, server.pids);
    },
  };
}

export const latencyScenarios: readonly LoadScenario[] = [
  endToEnd(20_000, 0),
  endToEnd(20_000, 5),
  endToEnd(5_000, 0),
  endToEnd(2_000, 0),
  closedLoop('all'),
  closedLoop('1'),
  openLoop({
    name: 'many-producers',
    about:
      "200 producers send 10,000 records of 1 KiB a second in total (linger 5 ms, acks=all): time from a record's scheduled send time " +
      'until it is acknowledged.',
    metrics: ['ackP50Ms', 'ackP99Ms', 'ackP999Ms'],
    options: { rate: 10_000, clients: 200, linger: 5, buffer: 1 << 20 },
    isFollowed: false,
  }),
];
