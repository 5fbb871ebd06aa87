/**
 * Measures consumer throughput with the official client, both when reading a filled topic and when reading records as
 * they are produced.
 */
import { measure } from './measure.ts';
import { sizeName, sizeText } from './names.ts';
import { RECORD_SIZES, THROUGHPUT_METRICS } from './produce.ts';
import type { LoadScenario, Target } from './scenario.ts';

const PARTITIONS = 12;
const FILL_TIMEOUT_MS = 600_000;

/** Limits the record count, because filling a topic with tiny records would take longer than the measurement. */
const MAX_FILL_RECORDS = 10_000_000;

const recordsOf = ({ fillBytes }: Target, size: number, partitions: number): number =>
  Math.min(MAX_FILL_RECORDS, Math.max(1, Math.floor((fillBytes * partitions) / PARTITIONS / size)));

/** Returns a scenario that reads a filled topic. The topic's size grows with its partition count. */
export function catchUp(
  size: number,
  codec: 'none' | 'lz4' | 'zstd',
  clients: number,
  partitions = PARTITIONS,
): LoadScenario {
  return {
    kind: 'load',
    name: `consume-${sizeName(size)}${codec === 'none' ? '' : `-${codec}`}${clients === 1 ? '' : `-${clients}c`}`,
    about:
      `${clients === 1 ? 'One consumer reads' : `${clients} consumers read`} a topic of ${partitions} partitions from the beginning: ` +
      `records of ${sizeText(size)}, compression ${codec}.`,
    metrics: THROUGHPUT_METRICS,
    set: 'full',
    needsStorage: false,
    partitions,
    fill: async (target) => {
      const { server, topic, loads } = target;
      const records = recordsOf(target, size, partitions);
      const options = { ...server.access, topic, records, size, compression: codec };
      await loads.driver.run('produce', options, FILL_TIMEOUT_MS);
    },
    run: (target) => {
      const { server, topic, loads } = target;
      const records = recordsOf(target, size, partitions);
      const options = { ...server.access, topic, records, partitions, clients };
      return measure(loads.driver, 'consume', options, server.pids);
    },
  };
}

function tail(size: number, clients: 1 | 4): LoadScenario {
  return {
    kind: 'load',
    name: `tail-${sizeName(size)}${clients === 1 ? '' : `-${clients}c`}`,
    about:
      `A consumer follows ${clients === 1 ? 'a producer that sends' : `${clients} producers that send`} as fast as possible: ` +
      `records of ${sizeText(size)}, ${PARTITIONS} partitions, acks=all. The run ends when all acknowledged records are consumed.`,
    metrics: [...THROUGHPUT_METRICS, 'lagMs'],
    set: 'full',
    needsStorage: true,
    partitions: PARTITIONS,
    run: ({ server, topic, loads, seconds }) => {
      const options = { ...server.access, topic, size, partitions: PARTITIONS, clients, seconds };
      return measure(loads.driver, 'tail', options, server.pids);
    },
  };
}

export const consumeScenarios: readonly LoadScenario[] = [
  ...RECORD_SIZES.flatMap((size) => [catchUp(size, 'none', 1), catchUp(size, 'lz4', 1)]),
  catchUp(1024, 'none', 4),
  tail(100, 1),
  tail(1024, 1),
  tail(1024, 4),
];
