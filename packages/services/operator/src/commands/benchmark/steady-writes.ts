/**
 * Keeps producing to every partition of a topic during an operation such as a rolling update, and measures the slowest
 * send.
 */
import { type Clock, sleep } from '@skarab/base';
import type { Kafka } from '@skarab/client';

const PARTITIONS = 6;
const INTERVAL_MS = 20;

export interface Writes {
  readonly acknowledged: number;
  readonly failed: number;
  /** The number of acknowledged records that are not in the topic at the end. */
  readonly missing: number;
  readonly longestMs: number;
}

export async function produceDuring(kafka: Kafka, clock: Clock, work: () => Promise<void>): Promise<Writes> {
  const topic = 'steady-writes';
  await using admin = kafka.admin();
  await admin.createTopics({ name: topic, partitions: PARTITIONS, replicationFactor: 3 });
  await using producer = kafka.producer();
  const partitions = Array.from({ length: PARTITIONS }, (_, partition) => ({ topic, partition }));
  await Promise.all(partitions.map((one) => producer.send({ ...one, value: 'first' })));
  let acknowledged = PARTITIONS;
  let failed = 0;
  let longestMs = 0;
  let isOver = false;

  const writers = partitions.map(async (one) => {
    for (; !isOver; await sleep(clock, INTERVAL_MS)) {
      const startMs = clock.monotonicMs();
      await producer.send({ ...one, value: 'steady' }).then(
        () => acknowledged++,
        () => failed++,
      );
      longestMs = Math.max(longestMs, clock.monotonicMs() - startMs);
    }
  });

  try {
    await work();
  } finally {
    isOver = true;
    await Promise.all(writers);
  }

  const ends = await admin.listOffsets(partitions.map((one) => ({ ...one, at: 'latest' as const })));
  const stored = ends.reduce((sum, { offset }) => sum + offset, 0);
  return { acknowledged, failed, missing: Math.max(0, acknowledged - stored), longestMs: Math.round(longestMs) };
}
