/**
 * Measures producer throughput with the official client. There is a scenario for each combination of record size,
 * codec, acks, number of clients, and batching.
 *
 * The full run includes only some of these scenarios (see `setOf`). `--scenario 'produce-*'` runs them all.
 */
import type { MetricName } from '../report/metrics.ts';
import { measure } from './measure.ts';
import { sizeName, sizeText } from './names.ts';
import type { LoadScenario } from './scenario.ts';

interface Variant {
  readonly size: number;
  readonly codec: 'none' | 'lz4' | 'zstd';
  readonly acks: 'all' | '1';
  readonly clients: number;
  readonly isBatched: boolean;
}

export const RECORD_SIZES = [100, 1024, 100 * 1024] as const;

export const THROUGHPUT_METRICS: readonly MetricName[] = [
  'recordsPerSecond',
  'mbPerSecond',
  'brokerUsPerRecord',
  'eventLoopUsPerRecord',
  'brokerMsPerMb',
  'brokerCores',
  'clientCores',
  'rssPeakMiB',
];

/**
 * The producer's buffer size without batching. A producer sends its buffered records even after the time is up, so the
 * buffer must be small if each record is a request.
 */
const SINGLE_BUFFER_BYTES = 1 << 20;

export const produceScenarios: readonly LoadScenario[] = RECORD_SIZES.flatMap((size) =>
  (['none', 'lz4', 'zstd'] as const).flatMap((codec) =>
    (['all', '1'] as const).flatMap((acks) =>
      ([1, 4] as const).flatMap((clients) =>
        [true, false].map((isBatched) => produceScenario({ size, codec, acks, clients, isBatched })),
      ),
    ),
  ),
);

export function produceScenario(variant: Variant, batchedPartitions = 12): LoadScenario {
  const { size, codec, acks, clients, isBatched } = variant;
  const name = nameOf(variant);
  const batching = isBatched ? { linger: 5, batch: 65_536 } : { linger: 0, batch: 0, buffer: SINGLE_BUFFER_BYTES };
  // Without batching, use one partition: with several, each request would carry one record per partition.
  const partitions = isBatched ? batchedPartitions : 1;

  return {
    kind: 'load',
    name,
    about:
      `${clients === 1 ? 'One producer sends' : `${clients} producers send`} as fast as possible: records of ${sizeText(size)}, ` +
      `compression ${codec}, acks=${acks}, ${partitions === 1 ? 'one partition' : `${partitions} partitions`}, ` +
      `${isBatched ? 'batches of 64 KiB, linger 5 ms' : 'one record per request'}.`,
    metrics: THROUGHPUT_METRICS,
    set: setOf(variant),
    needsStorage: false,
    partitions,
    run: ({ server, topic, loads, seconds }) => {
      const options = {
        ...server.access,
        topic,
        partitions,
        size,
        compression: codec,
        acks,
        clients,
        seconds,
      };
      return measure(loads.driver, 'produce', { ...options, ...batching }, server.pids);
    },
  };
}

function nameOf({ size, codec, acks, clients, isBatched }: Variant): string {
  const parts = [
    `produce-${sizeName(size)}`,
    codec === 'none' ? '' : `-${codec}`,
    acks === 'all' ? '' : '-acks1',
    clients === 1 ? '' : `-${clients}c`,
    isBatched ? '' : '-single',
  ];
  return parts.join('');
}

/**
 * Returns the scenario set (`full` or `extra`) of a variant.
 *
 * The baseline is one batching producer with acks=all and no compression. The full run has the variants that differ
 * from the baseline in at most one property, with these exceptions:
 *
 * - It also has a variant with 4 clients and no batching.
 * - It has no variant with records of 100 KiB and no batching.
 * - It has zstd only with records of 1 KiB.
 */
function setOf({ codec, acks, clients, isBatched, size }: Variant): LoadScenario['set'] {
  if (codec === 'zstd' && size !== 1024) return 'extra';
  const distance = [codec !== 'none', acks !== 'all', clients !== 1, !isBatched].filter(Boolean).length;
  if (!isBatched) return size < 100 * 1024 && codec === 'none' && acks === 'all' ? 'full' : 'extra';
  return distance <= 1 ? 'full' : 'extra';
}
