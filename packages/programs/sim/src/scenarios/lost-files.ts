/**
 * Files are removed, machines are replaced, and volumes are restored. Every partition keeps an intact replica, so the
 * cluster must repair itself.
 */
import type { Random } from '@skarab/base';
import type { Storage } from '@skarab/storage';
import { untilRecovered } from '../cluster/recovery.ts';
import type { SimNode } from '../cluster/sim-node.ts';
import type { Simulation } from '../cluster/simulation.ts';
import { RestoredLedger } from '../workloads/restored-ledger.ts';
import { RECOVERY_MS } from '../workloads/workload.ts';
import { takeSnapshot } from '../world/volume-snapshot.ts';
import { PARTITIONS, type Scenario, TOPIC } from './scenario.ts';
import { between, someLeader, someNode } from './victims.ts';

const SUFFIXES = ['.log', '.index', '.timeindex', '.snapshot'];
const CHECKPOINT_MS = 200;
const SHORT_SEGMENTS = {
  'log.roll.ms': '300',
  'log.initial.task.delay.ms': '0',
  'log.flush.offset.checkpoint.interval.ms': String(CHECKPOINT_MS),
  'replica.high.watermark.checkpoint.interval.ms': String(CHECKPOINT_MS),
};

/** Removes or damages files of a log. `segments` are the paths of its segments, without a suffix. */
type Loss = (storage: Storage, directory: string, segments: readonly string[]) => unknown;

const removeSegments = (storage: Storage, segments: readonly string[]): void => {
  for (const segment of segments) for (const suffix of SUFFIXES) storage.delete(segment + suffix);
};

const losses: readonly Loss[] = [
  (storage, directory) => storage.delete(directory),
  (storage, _, [first]) => storage.delete(`${first}.log`),
  (storage, _, [, second]) => storage.delete(`${second}.log`),
  (storage, _, segments) => removeSegments(storage, segments.slice(0, 2)),
  (storage, _, segments) => removeSegments(storage, segments.slice(1)),
  (storage, _, segments) => segments.map((segment) => storage.delete(`${segment}.log`)),
  (storage, _, segments) => storage.file(`${segments.at(-1)}.log`).write([new Uint8Array(100).fill(255)], 0),
  (storage, directory) => storage.replaceFile(`${directory}/partition.metadata`, new Uint8Array(43)),
];

function loseFiles({ storage }: SimNode, partition: number, random: Random): void {
  const directory = `/data/${TOPIC}-${partition}`;
  const names = storage.list(directory).map(({ name }) => name);
  const segments = names.filter((name) => name.endsWith('.log')).map((name) => `${directory}/${name.slice(0, 20)}`);
  losses[random.int(losses.length)]!(storage, directory, segments.sort());
}

const shuffled = ({ nodes, random }: Simulation): SimNode[] =>
  nodes.reduce<SimNode[]>((order, node) => order.toSpliced(random.int(order.length + 1), 0, node), []);

/** Stops or kills either the victim or all nodes. */
async function takeDown(simulation: Simulation, victim: SimNode): Promise<void> {
  const { random } = simulation;
  const isClean = random.int(2) === 0;
  for (const node of random.int(3) === 0 ? [victim] : shuffled(simulation)) {
    if (isClean) await simulation.run('a node shuts down cleanly', node.stop(), RECOVERY_MS);
    else node.kill();
  }
}

/** Starts all nodes in a random order. Some starts are interrupted, so their findings must be durable. */
async function startAll(simulation: Simulation): Promise<void> {
  for (const node of shuffled(simulation)) {
    while (node.kafka === undefined && simulation.random.int(2) === 0) {
      node.start();
      await simulation.pass(between(simulation, 1, 2 << simulation.random.int(11)));
      node.kill();
    }
    node.start();
    await simulation.pass(between(simulation, 0, 3000));
  }
}

export const removedFiles: Scenario = {
  name: 'removed-files',
  properties: SHORT_SEGMENTS,
  draw: (random) => ({
    voters: 1 + 2 * random.int(2),
    features: { 'eligible.leader.replicas.version': random.int(2) },
  }),
  async disrupt({ simulation }) {
    for (let round = 0; round < 2; round++) {
      await simulation.pass(10 * CHECKPOINT_MS);
      const victim = someNode(simulation)!;
      await takeDown(simulation, victim);
      for (let partition = 0; partition < PARTITIONS; partition++) loseFiles(victim, partition, simulation.random);
      await startAll(simulation);
      await untilRecovered(simulation);
    }
  },
};

/** A broker is replaced by a newly formatted one, which starts its unreplicated partitions empty. */
export const replacedNode: Scenario = {
  name: 'replaced-node',
  voters: 1,
  async disrupt({ simulation, admin }) {
    const unreplicated = admin.createTopic('unreplicated', { partitions: 3, replicationFactor: 1 }, {});
    await simulation.run('a topic is created', unreplicated, RECOVERY_MS);
    for (const victim of simulation.nodes.slice(1)) {
      await simulation.pass(between(simulation, 100, 1000));
      await takeDown(simulation, victim);
      victim.storage.delete('/data');
      await victim.format();
      await startAll(simulation);
      await untilRecovered(simulation);
    }
  },
};

/** The volumes are snapshotted one after the other while the cluster changes, and are all restored later. */
export const volumeSnapshots: Scenario<RestoredLedger> = {
  name: 'volume-snapshots',
  properties: { ...SHORT_SEGMENTS, 'metadata.log.max.snapshot.interval.ms': '2000' },
  draw: (random) => ({ voters: 1 + 2 * random.int(2) }),
  workload: (...world) => new RestoredLedger(...world),
  async disrupt({ simulation, admin, workload }) {
    const { random } = simulation;
    const run = (change: Promise<unknown>) => simulation.run('a change between snapshots', change, RECOVERY_MS);
    const changes: readonly (() => Promise<unknown>)[] = [
      () => workload.stopProducers(),
      () => run(admin.createTopic('late', { partitions: 1, replicationFactor: 3 }, {})),
      () => run(admin.configureTopic(TOPIC, { 'retention.ms': '-1' })),
      async () => {
        const leader = someLeader(simulation);
        if (leader === simulation.activeController) return;
        leader?.kill();
        leader?.start();
        await untilRecovered(simulation);
      },
    ];

    workload.onFirstSnapshot();
    const restores: (() => void)[] = [];
    for (const { storage } of shuffled(simulation)) {
      restores.push(takeSnapshot(storage, '/data'));
      await changes[random.int(changes.length)]!();
      await simulation.pass(between(simulation, 10, 3000));
    }

    await workload.stopProducers();
    for (const node of simulation.nodes) node.kill();
    for (const restore of restores) restore();
    simulation.invariants.forgetHistory();
    await startAll(simulation);
  },
};
