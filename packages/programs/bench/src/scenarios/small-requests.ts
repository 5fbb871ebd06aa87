/**
 * Light traffic from Java's default producer on three nodes: beside idle partitions, and with keys that spread it over
 * many partitions. Nearly every batch has a single record, so these scenarios measure the cost of requests.
 *
 * A slow cluster sustains these rates too, because the batches grow with its latency.
 */
import { awaitLeaders, createTopic } from '@skarab/load';
import type { Options } from '../process/line-process.ts';
import type { Server } from '../systems/server.ts';
import { THREE_NODES } from '../systems/server-kind.ts';
import { appendToEach } from '../wire/append-to-each.ts';
import { measure } from './measure.ts';
import type { LoadScenario } from './scenario.ts';

/** The counts ascend, because each scenario adds to the partitions of the one before it. */
export const IDLE_COUNTS = [0, 1000, 4000, 10_000] as const;
export const IDLE_SERIES = 'idle-partitions';

const IDLE_TOPIC_PARTITIONS = 1000;
const POLL_MS = 200;
const IN_SYNC_TIMEOUT_MS = 300_000;
const DEFAULT_PRODUCER = { batch: 16_384, linger: 5 };

function scenarioOf(name: string, partitions: number, rate: number, spread: string, load: Options = {}): LoadScenario {
  return {
    kind: 'load',
    name,
    about:
      `Three combined nodes, RF 3, min ISR 2. Java's default producer sends ${rate.toLocaleString('en')} records of 100 B a second ` +
      `to ${partitions} partitions ${spread}, and one consumer follows. Latency is end to end; CPU and memory are totals of all nodes.`,
    metrics: ['brokerUsPerRecord', 'p50Ms', 'p99Ms', 'rssPeakMiB', 'brokerCores'],
    set: 'full',
    needsStorage: true,
    partitions,
    server: THREE_NODES,
    lengthFactor: 2,
    // All runs share one topic.
    fill: async () => {},
    run: ({ server, topic, loads, seconds }) => {
      const options = { ...server.access, ...DEFAULT_PRODUCER, ...load, topic, partitions, rate, seconds };
      return measure(loads.driver, 'open-loop', { ...options, size: 100, leadSeconds: 0.2 }, server.pids);
    },
  };
}

/** Creates the missing idle partitions. Each gets one record, whose acknowledgement shows that its followers fetch. */
async function growIdlePartitions({ nodes }: Server, count: number): Promise<void> {
  const clients = new Map(await Promise.all(nodes.map(async (node) => [node.id, await node.connect()] as const)));
  const client = clients.get(nodes[0]!.id)!;
  const topics = Array.from({ length: count / IDLE_TOPIC_PARTITIONS }, (_, index) => `idle${index}`);

  try {
    for (const topic of topics.filter((name) => !nodes[0]!.hasFilesOf(name))) {
      await createTopic(client, topic, IDLE_TOPIC_PARTITIONS, nodes.length);
      await appendToEach(clients, topic, IDLE_TOPIC_PARTITIONS, POLL_MS);
    }
    for (const topic of topics) await awaitLeaders(client, topic, IDLE_TOPIC_PARTITIONS, POLL_MS, IN_SYNC_TIMEOUT_MS);
  } finally {
    for (const one of clients.values()) one.close();
  }
}

export const smallRequestScenarios: readonly LoadScenario[] = [
  scenarioOf('small-batches', 100, 1000, 'by their keys', { keyed: true }),
  ...IDLE_COUNTS.map(
    (count): LoadScenario => ({
      ...scenarioOf(`${IDLE_SERIES}-${count}`, 12, 200, 'in turn, while all other partitions are idle'),
      series: IDLE_SERIES,
      fill: ({ server }) => growIdlePartitions(server, count),
    }),
  ),
];
