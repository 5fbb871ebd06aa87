/**
 * Scenarios that send pre-encoded produce and fetch requests, so that the broker is the bottleneck. They use sizes of 1
 * KiB to 1 MiB and 1 to 16 connections.
 */
import type { MetricName } from '../report/metrics.ts';
import { measure } from './measure.ts';
import { sizeName, sizeText } from './names.ts';
import type { LoadScenario, Target } from './scenario.ts';

const PARTITIONS = 12;
const SIZES = [1024, 16 * 1024, 64 * 1024, 256 * 1024, 1 << 20] as const;
const CONNECTIONS = [1, 4, 16] as const;
/** Limits how many large requests are in flight, so that they don't queue in socket buffers. */
const MAX_BYTES_IN_FLIGHT = 4 << 20;
const MAX_WINDOW = 8;
const MIN_WINDOW = 2;
/** Limits the batch count, because filling a topic with small requests would take longer than the measurement. */
const MAX_BATCHES = 2000;
const FILL_TIMEOUT_MS = 600_000;

const METRICS: readonly MetricName[] = [
  'mbPerSecond',
  'requestsPerSecond',
  'brokerMsPerMb',
  'eventLoopMsPerMb',
  'brokerUsPerRequest',
  'p50Ms',
  'p99Ms',
  'brokerCores',
  'clientCores',
  'rssPeakMiB',
];

const windowOf = (size: number): number =>
  Math.max(MIN_WINDOW, Math.min(MAX_WINDOW, Math.floor(MAX_BYTES_IN_FLIGHT / size)));

/** The full run leaves out 256 KiB, and has 4 connections only with 64 KiB. */
const setOf = (size: number, connections: number): LoadScenario['set'] =>
  size === 64 * 1024 || (connections !== 4 && size !== 256 * 1024) ? 'full' : 'extra';

/** Returns the options that both kinds of load share. */
const optionsOf = ({ server, topic, seconds }: Target, size: number, connections: number) => ({
  bootstrap: server.bootstrap,
  topic,
  partitions: PARTITIONS,
  size,
  connections,
  window: windowOf(size),
  seconds,
});

const batchesOf = ({ fillBytes }: Target, size: number): number =>
  Math.max(1, Math.min(MAX_BATCHES, Math.floor(fillBytes / PARTITIONS / size)));

function produce(size: number, connections: number): LoadScenario {
  return {
    kind: 'load',
    name: `raw-produce-${sizeName(size)}-${connections}conn`,
    about:
      `Ready-made produce requests with one batch of ${sizeText(size)} over ${connections} connection${connections === 1 ? '' : 's'}, ` +
      `${windowOf(size)} in flight on each, ${PARTITIONS} partitions, acks=all.`,
    metrics: METRICS,
    set: setOf(size, connections),
    needsStorage: false,
    partitions: PARTITIONS,
    run: (target) => measure(target.loads.raw, 'raw-produce', optionsOf(target, size, connections), target.server.pids),
  };
}

function fetch(size: number, connections: number): LoadScenario {
  return {
    kind: 'load',
    name: `raw-fetch-${sizeName(size)}-${connections}conn`,
    about:
      `Ready-made fetch requests for one batch of ${sizeText(size)} over ${connections} connection${connections === 1 ? '' : 's'}, ` +
      `${windowOf(size)} in flight on each, reading ${PARTITIONS} partitions from the beginning repeatedly.`,
    metrics: METRICS,
    set: setOf(size, connections),
    needsStorage: false,
    partitions: PARTITIONS,
    fill: async (target) => {
      const requests = batchesOf(target, size) * PARTITIONS;
      // Keep one request in flight per partition, so that every partition receives the same number of batches.
      const fill = { window: PARTITIONS, requests, seconds: FILL_TIMEOUT_MS / 1000 };
      await target.loads.raw.run('raw-produce', { ...optionsOf(target, size, 1), ...fill }, FILL_TIMEOUT_MS);
    },
    run: (target) => {
      const options = { ...optionsOf(target, size, connections), batches: batchesOf(target, size) };
      return measure(target.loads.raw, 'raw-fetch', options, target.server.pids);
    },
  };
}

export const rawScenarios: readonly LoadScenario[] = [produce, fetch].flatMap((make) =>
  SIZES.flatMap((size) => CONNECTIONS.map((connections) => make(size, connections))),
);
