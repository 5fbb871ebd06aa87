/**
 * Logs are compacted, truncated by retention, moved and damaged while nodes die and configurations change.
 */
import { LogAdmin } from '../clients/log-admin.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import type { Simulation } from '../cluster/simulation.ts';
import { logsOf } from '../cluster/validation.ts';
import {
  BRIEF_RETENTION_MS,
  RETENTION_PROPERTIES,
  RETENTION_TOPICS,
  RetentionWorkload,
} from '../workloads/retention.ts';
import { FIRST_CLIENT } from '../workloads/workload.ts';
import { damage } from './damage.ts';
import type { Scenario, ScenarioContext } from './scenario.ts';
import { between, mayLosePower, someNode } from './victims.ts';

const OPERATOR = FIRST_CLIENT + 50;
const TOPICS = Object.keys(RETENTION_TOPICS);
const MAX_SYNC_MS = 150;
const DIRECTORIES = ['/data', '/more'];
/**
 * At this throttle rate, a replica move takes about a second. Producers, retention and compaction keep running during
 * that second.
 */
const MOVED_BYTES_PER_SECOND = 50_000;

const shared = {
  properties: RETENTION_PROPERTIES,
  hasLongTurns: true,
  workload: (...world) => new RetentionWorkload(...world),
} satisfies Partial<Scenario>;

/** Slows syncs down, so that records are not durable until long after they were written. */
function slowDown({ nodes, random }: Simulation): void {
  for (const node of nodes) node.disk = { maxLatencyMs: 1 + random.int(MAX_SYNC_MS) };
}

/** Starts a node without a connection to the others, so that it must use its old metadata. */
async function startAlone(simulation: Simulation, node: SimNode): Promise<void> {
  const { network, nodes } = simulation;
  const others = nodes.filter(({ id }) => id !== node.id).map(({ id }) => id);
  network.split([node.id], others);
  node.start();
  await simulation.pass(between(simulation, 100, 1000));
  network.heal();
}

/**
 * The retention configurations of the topic `brief`. It keeps its records forever, briefly, or only until they are
 * replicated.
 */
const RETENTIONS: readonly Readonly<Record<string, string>>[] = [
  { 'retention.ms': '-1', 'retention.bytes': '-1' },
  { 'retention.ms': String(BRIEF_RETENTION_MS), 'retention.bytes': '-1' },
  { 'retention.ms': '-1', 'retention.bytes': '0' },
];

async function changeRetention({ simulation, admin }: ScenarioContext): Promise<void> {
  const change = admin.configureTopic('brief', RETENTIONS[simulation.random.int(RETENTIONS.length)]!);
  await simulation.run('a configuration changes', change, 60_000);
}

export const logCleanup: Scenario = {
  ...shared,
  name: 'log-cleanup',
  async disrupt(stage) {
    const { simulation } = stage;
    slowDown(simulation);
    for (let round = 0; round < 4; round++) {
      await changeRetention(stage);
      const one = someNode(simulation);
      const victims = one === undefined || simulation.random.int(3) === 0 ? simulation.nodes : [one];
      // Sometimes shut the node down cleanly, so that its partitions move to a leader that may not have synced its
      // latest records yet.
      if (victims.length === 1 && simulation.random.int(2) === 0)
        await simulation.run('a node shuts down cleanly', one!.stop(), 60_000);
      for (const node of victims) node.kill();
      await simulation.pass(between(simulation, 10, 300));
      for (const node of victims) await startAlone(simulation, node);
      await simulation.pass(between(simulation, 500, 1500));
    }
  },
};

/** Starts to move some replicas of a node to its other log directory. */
async function moveSome({ random }: Simulation, operator: LogAdmin, { id, kafka }: SimNode): Promise<void> {
  for (const topic of TOPICS) {
    const log = kafka?.broker?.replicas.get(topic, 0)?.log;
    const path = DIRECTORIES.find((directory) => directory !== log?.logDir)!;
    if (random.int(2) === 0) await operator.move(id, topic, 0, path);
  }
}

/** Deletes all records below the high watermark of the topic `brief`. */
async function deleteSome(simulation: Simulation, operator: LogAdmin): Promise<void> {
  const marks = [...logsOf(simulation, 'brief', 0).values()].map(({ highWatermark }) => highWatermark);
  if (marks.length > 0) await operator.deleteRecords('brief', 0, Math.min(...marks));
}

/** Moves replicas between log directories while records are deleted, configurations change and brokers die. */
export const directoryMoves: Scenario = {
  ...shared,
  name: 'directory-moves',
  properties: { ...RETENTION_PROPERTIES, 'log.dirs': DIRECTORIES.join(','), 'log.flush.interval.messages': '1' },
  async disrupt(stage) {
    const { simulation, admin } = stage;
    const { random } = simulation;
    slowDown(simulation);

    const operator = new LogAdmin(simulation, OPERATOR);
    const throttle = { 'replica.alter.log.dirs.io.max.bytes.per.second': String(MOVED_BYTES_PER_SECOND) };
    await simulation.run('moves are throttled', admin.configureBrokers(throttle), 60_000);
    const mayKill = random.int(2) === 0;
    // If all replicas stay online, tombstones can be deleted soon.
    if (!mayKill) {
      const change = admin.configureTopic('latest', { 'delete.retention.ms': '500' });
      await simulation.run('a configuration changes', change, 60_000);
    }

    for (let round = 0; round < 12; round++) {
      const node = someNode(simulation);
      if (node !== undefined) await simulation.run('replicas move', moveSome(simulation, operator, node), 60_000);
      if (random.int(3) === 0) await changeRetention(stage);
      await simulation.pass(between(simulation, 1, 200));
      if (random.int(2) === 0) await simulation.run('records are deleted', deleteSome(simulation, operator), 60_000);
      const killed = mayKill && random.int(2) === 0 ? node : undefined;
      killed?.kill();
      await simulation.pass(between(simulation, 1, 500));
      killed?.start();
    }

    await simulation.pass(2000);
    operator.close();
  },
};

/** Like `directoryMoves`, but with Kafka's default of not syncing before an acknowledgement. */
export const unsyncedDirectoryMoves: Scenario = {
  ...directoryMoves,
  name: 'directory-moves-unsynced',
  properties: { ...RETENTION_PROPERTIES, 'log.dirs': DIRECTORIES.join(',') },
};

/** Damages files while their node is dead. It touches only files that the node can rebuild from its records. */
export const damagedFiles: Scenario = {
  ...shared,
  name: 'damaged-files',
  async disrupt({ simulation }) {
    for (let round = 0; round < 4; round++) {
      const node = someNode(simulation);
      const isSpared = node !== undefined && mayLosePower(simulation, node);
      node?.kill();
      if (isSpared) damage(node, '/data', simulation.random);
      await simulation.pass(between(simulation, 10, 500));
      node?.start();
      await simulation.pass(between(simulation, 500, 2500));
    }
  },
};
