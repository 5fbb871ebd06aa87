/**
 * Compares clusters by their CPU time at a fixed rate. Three JVMs on a small machine starve each other, so their
 * highest throughput there says nothing about production. The rates leave CPU time unused on two cores.
 */
import type { Options } from '../process/line-process.ts';
import { formatValue, type Measurement } from '../report/metrics.ts';
import { THREE_NODES } from '../systems/server-kind.ts';
import { measure } from './measure.ts';
import type { LoadScenario, Target } from './scenario.ts';
import { SEGMENT_MIB, startTiering, TIERED_CLUSTER } from './tiered-cluster.ts';

const PARTITIONS = 12;
const PRODUCTION = { rate: 10_000, clients: 4, consumers: 4, linger: 20 };
const REPLICATION = { rate: 30_000, linger: 5, follow: false };
/** In a run of four seconds, a server that is 5 % too slow builds up a backlog with this median latency. */
const MAX_MEDIAN_MS = 100;
/** A backlog that begins in the second half of a run only shows at its end. */
const MAX_LAG_MS = 500;

/** Returns why a run has not sustained its rate; undefined if it has. */
export function findBacklog({ p50Ms, ackP50Ms, lagMs = Number.NaN }: Measurement): string | undefined {
  const medianMs = p50Ms ?? ackP50Ms ?? Number.NaN;
  if (medianMs <= MAX_MEDIAN_MS && lagMs <= MAX_LAG_MS) return undefined;
  return `the rate was not sustained: median latency ${formatValue(medianMs)} ms, ${formatValue(lagMs)} ms behind at the end`;
}

function send({ server, topic, loads, seconds }: Target, load: Options, pids = server.pids): Promise<Measurement> {
  const common = { size: 1024, partitions: PARTITIONS, sticky: true, tickNanos: 1_000_000, leadSeconds: 0.1 };
  return measure(loads.driver, 'open-loop', { ...server.access, ...common, ...load, topic, seconds }, pids);
}

const production: LoadScenario = {
  kind: 'load',
  name: 'production',
  about:
    `Three combined nodes, RF 3, min ISR 2, acks=all, TLS 1.3 for clients and between nodes, and tiered storage with ` +
    `segments of ${SEGMENT_MIB} MiB. ${PRODUCTION.clients} producers send ` +
    `${PRODUCTION.rate.toLocaleString('en')} records of 1 KiB a second in total (no keys, linger ${PRODUCTION.linger} ms), and ` +
    `${PRODUCTION.consumers} consumers share the ${PARTITIONS} partitions. Latency is end to end; CPU and memory are totals of all nodes.`,
  metrics: [
    'brokerUsPerRecord',
    'eventLoopUsPerRecord',
    'p99Ms',
    'p50Ms',
    'ackP99Ms',
    'rssPeakMiB',
    'tieredMbPerSecond',
    'brokerCores',
    'clientCores',
  ],
  set: 'full',
  needsStorage: true,
  partitions: PARTITIONS,
  server: TIERED_CLUSTER,
  fill: (target) => startTiering(target, PARTITIONS),
  lengthFactor: 2,
  run: async (target) => {
    const store = target.server.store!;
    const startBytes = store.receivedBytes;
    const run = await send(target, PRODUCTION);
    return { ...run, tieredMbPerSecond: (store.receivedBytes - startBytes) / 1e6 / run.seconds! };
  },
  findFault: findBacklog,
};

const replication: LoadScenario = {
  kind: 'load',
  name: 'replication',
  about:
    `One producer sends ${REPLICATION.rate.toLocaleString('en')} records of 1 KiB a second (batches of 64 KiB, acks=all, ${PARTITIONS} ` +
    'partitions, no TLS, no consumer): first to three nodes with RF 3 and min ISR 2, then to one of these nodes with RF 1.',
  metrics: [
    'brokerUsPerRecord',
    'singleReplicaUsPerRecord',
    'replicationCost',
    'eventLoopUsPerRecord',
    'ackP99Ms',
    'brokerCores',
    'clientCores',
  ],
  set: 'full',
  needsStorage: true,
  partitions: PARTITIONS,
  server: THREE_NODES,
  run: async (target) => {
    const { server } = target;
    const three = await send(target, REPLICATION);

    const topic = `${target.topic}-single`;
    await server.createTopicOnFirstNode(topic, PARTITIONS);
    const one = await send({ ...target, topic }, REPLICATION, [server.nodes[0]!.pid]);
    await server.deleteTopic(topic);

    return {
      ...three,
      singleReplicaUsPerRecord: one.brokerUsPerRecord!,
      replicationCost: three.brokerUsPerRecord! / one.brokerUsPerRecord!,
      failures: three.failures! + one.failures!,
      lagMs: Math.max(three.lagMs!, one.lagMs!),
    };
  },
  findFault: findBacklog,
};

export const fixedRateScenarios: readonly LoadScenario[] = [production, replication];
