/**
 * A cluster with a random configuration, whose nodes restart under changed conditions:
 *
 * - A disk is not mounted, is dead, or was restored from a backup.
 * - Auxiliary files are damaged.
 * - The metadata loads late.
 */
import type { Storage } from '@skarab/storage';
import type { SimNode } from '../cluster/sim-node.ts';
import type { Simulation } from '../cluster/simulation.ts';
import type { Retained } from '../workloads/retained.ts';
import { RECOVERY_MS } from '../workloads/workload.ts';
import { mislead } from './damage.ts';
import { drawProductionShape } from './production-shape.ts';
import type { Scenario } from './scenario.ts';
import { between, registrations } from './victims.ts';

interface Outage {
  readonly simulation: Simulation;
  readonly node: SimNode;
  /** A log directory of the node that does not hold the metadata log. */
  readonly directory: string;
  /** The disks of the node as they were some seconds ago. */
  readonly backup: Storage;
}

/**
 * Changes a node's environment while the node is down. The fault may start the node temporarily. Afterwards, the
 * scenario starts the node again.
 */
type Fault = (outage: Outage) => Promise<void>;

const ROUNDS = 3;

const nothing: Fault = async () => {};

const damagedFiles: Fault = async ({ simulation, node }) => {
  for (const directory of node.config.logDirs) mislead(node, directory, simulation.random);
};

/**
 * The node starts with a slow disk and without a connection to the other nodes, so that it learns the state of the
 * cluster late.
 */
const lateMetadata: Fault = async ({ simulation, node }) => {
  const others = simulation.nodes.filter((other) => other !== node).map(({ id }) => id);
  simulation.network.split([node.id], others);
  node.disk = { maxLatencyMs: 40 };
  node.start();
  await simulation.pass(between(simulation, 500, 3000));
  simulation.network.heal();
};

/**
 * The node's disk is not mounted, so its mount point is empty. The operator may make the node start anyway, and mounts
 * the disk later.
 */
const missingDisk: Fault = async ({ simulation, node, directory }) => {
  const { storage } = node;
  storage.rename(directory, '/unmounted');
  storage.makeDirectory(directory);

  const others = node.config.logDirs.filter((other) => other !== directory);
  const remedy = simulation.random.int(3);
  if (remedy === 0) await node.format();
  if (remedy === 1 && others.length > 0) node.overrides = { 'log.dirs': others.join(',') };
  await runForAWhile(simulation, node);

  node.overrides = {};
  storage.delete(directory);
  storage.rename('/unmounted', directory);
};

/** Every call on the disk fails. A node that has a second disk must keep serving the partitions on that second disk. */
const deadDisk: Fault = async ({ simulation, node, directory }) => {
  for (const operation of ['read', 'write', 'create'] as const)
    node.storage.fail({ operation, path: directory, errno: 'EIO', times: Number.POSITIVE_INFINITY });
  if (node.config.logDirs.length > 1) {
    node.start();
    await simulation.until(`node ${node.id} serves its healthy disks`, () => node.isServing, RECOVERY_MS);
  }
  await runForAWhile(simulation, node);
  node.storage.heal();
};

/** The disk is restored from a backup and so has old data. The newer records must survive on other replicas. */
const restoredDisk: Fault = async ({ node, directory, backup }) => {
  node.storage.delete(directory);
  copyDirectory(backup, node.storage, directory);
};

function copyDirectory(from: Storage, to: Storage, directory: string): void {
  to.makeDirectory(directory);
  for (const { name, isDirectory } of from.list(directory)) {
    const path = `${directory}/${name}`;
    if (isDirectory) copyDirectory(from, to, path);
    else to.replaceFile(path, from.readFile(path)!);
  }
}

/** Starts a node and stops it again. The node is allowed to fail during this time. */
async function runForAWhile(simulation: Simulation, node: SimNode): Promise<void> {
  simulation.mayFail = true;
  node.start();
  await simulation.pass(between(simulation, 4000, 6000));
  await shutDown(simulation, node);
  simulation.mayFail = false;
}

async function shutDown(simulation: Simulation, node: SimNode): Promise<void> {
  if (simulation.random.int(3) > 0) await simulation.run('a node shuts down cleanly', node.stop(), 2 * RECOVERY_MS);
  node.kill();
}

function isHealthy(simulation: Simulation, { topics }: Retained): boolean {
  const partitions = [...topics.map(({ name }) => name), '__remote_log_metadata'].flatMap((name) =>
    registrations(simulation, name),
  );
  return (
    simulation.nodes.every(({ isServing }) => isServing) &&
    partitions.every(({ isr, replicas }) => isr.length === replicas.length)
  );
}

export const production: Scenario<Retained> = {
  name: 'production',
  draw: drawProductionShape,
  async disrupt({ simulation, workload }) {
    const { random, nodes } = simulation;
    const isReplicated = workload.topics.every(({ replicationFactor }) => replicationFactor > 1);

    for (let round = 0; round < ROUNDS; round++) {
      const node = nodes[random.int(nodes.length)]!;
      const backup = node.storage.copy();
      await simulation.pass(between(simulation, 1000, 4000));
      await simulation.until('all replicas are in sync', () => isHealthy(simulation, workload), RECOVERY_MS);
      await shutDown(simulation, node);

      const { dataDirectories } = node;
      const diskFaults = [missingDisk, missingDisk, deadDisk, ...(isReplicated ? [restoredDisk] : [])];
      const faults = [nothing, damagedFiles, lateMetadata, ...(dataDirectories.length > 0 ? diskFaults : [])];
      const directory = dataDirectories[random.int(dataDirectories.length)] ?? '';
      const fault = faults[random.int(faults.length)]!;
      simulation.logger.info({ node: node.id, directory }, `-- fault: ${fault.name}`);
      await fault({ simulation, node, directory, backup });

      node.start();
      await simulation.until(`node ${node.id} is running`, () => node.isServing, RECOVERY_MS);
    }
  },
};
