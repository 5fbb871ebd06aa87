/** Measures the latency of a small client while another client saturates the same broker. No quotas are set. */
import type { Options } from '../process/line-process.ts';
import type { Measurement } from '../report/metrics.ts';
import { measure } from './measure.ts';
import type { LoadScenario, Target } from './scenario.ts';

const PARTITIONS = 12;
const SMALL_RATE = 200;
const KIB = 1024;
const TIMEOUT_MS = 600_000;
/**
 * The noisy neighbour starts `LEAD_SECONDS` before the small client and ends `TAIL_SECONDS` after it. The margin gives
 * the small client time to connect.
 */
const LEAD_SECONDS = 1;
const TAIL_SECONDS = 5;
/** Batches in each partition of old data. */
const OLD_BATCHES = 20;

interface Neighbour {
  readonly name: string;
  readonly about: string;
  readonly load: 'raw-produce' | 'raw-fetch';
  readonly options: Options;
}

const neighbours: readonly Neighbour[] = [
  {
    name: 'greedy',
    about: 'a greedy one, which keeps 128 produce requests of 16 KiB in flight over 16 connections',
    load: 'raw-produce',
    options: { size: 16 * KIB, connections: 16, window: 8 },
  },
  {
    name: 'huge-requests',
    about: 'one that keeps 16 produce requests of 1 MiB in flight over 4 connections',
    load: 'raw-produce',
    options: { size: KIB * KIB, connections: 4, window: 4 },
  },
  {
    name: 'old-data',
    about: 'one that reads old data, with 16 fetches of 1 MiB in flight over 4 connections',
    load: 'raw-fetch',
    options: { size: KIB * KIB, connections: 4, window: 4, batches: OLD_BATCHES },
  },
];

function scenarioOf({ name, about, load, options }: Neighbour): LoadScenario {
  return {
    kind: 'load',
    name: `fairness-${name}`,
    about:
      `A small client produces ${SMALL_RATE} records of 1 KiB a second (acks=all) and consumes them, beside ${about}: time from a record's scheduled ` +
      'send time until it is acknowledged, and consumed.',
    metrics: ['ackP99Ms', 'ackP50Ms', 'p99Ms', 'p50Ms', 'neighbourMbPerSecond', 'brokerCores'],
    set: 'full',
    needsStorage: true,
    partitions: 1,
    run: (target) => besideNeighbour(target, load, options),
  };
}

async function besideNeighbour(target: Target, load: Neighbour['load'], options: Options): Promise<Measurement> {
  const { server, topic, loads, seconds } = target;
  const name = `${topic}-neighbour`;
  const common = { ...options, bootstrap: server.bootstrap, topic: name, partitions: PARTITIONS };
  await server.createTopic(name, PARTITIONS);
  if (load === 'raw-fetch') {
    const fill = { connections: 1, window: PARTITIONS, requests: OLD_BATCHES * PARTITIONS, seconds: TIMEOUT_MS / 1000 };
    await loads.raw.run('raw-produce', { ...common, ...fill }, TIMEOUT_MS);
  }

  const { promise: hasBegun, resolve } = Promise.withResolvers<void>();
  const marks = { onBegin: () => void setTimeout(resolve, LEAD_SECONDS * 1000), onEnd: () => {} };
  const duration = LEAD_SECONDS + seconds + TAIL_SECONDS;
  const neighbour = loads.raw.run(load, { ...common, seconds: duration }, TIMEOUT_MS, marks);
  // Also wait for the noisy neighbour's load, so that its failure is noticed before the small client starts.
  await Promise.race([hasBegun, neighbour]);

  const small = {
    bootstrap: server.bootstrap,
    topic,
    partitions: 1,
    size: KIB,
    rate: SMALL_RATE,
    linger: 0,
    follow: true,
  };

  const [measured, beside] = await Promise.all([
    measure(loads.driver, 'open-loop', { ...small, seconds }, server.pids, loads.raw),
    neighbour,
  ]);
  await server.deleteTopic(name);
  return {
    ...measured,
    neighbourMbPerSecond: (beside['bytes'] ?? Number.NaN) / (beside['seconds'] ?? Number.NaN) / 1e6,
  };
}

export const fairnessScenarios: readonly LoadScenario[] = neighbours.map(scenarioOf);
