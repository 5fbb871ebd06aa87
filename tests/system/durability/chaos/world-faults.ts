/**
 * Faults that change the world of a node while it is down.
 */
import { cpSync, mkdirSync, readdirSync, renameSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '@skarab/base';
import type { NodeProcess } from '../../../harness/cluster/node-process.ts';
import type { ProcessCluster } from '../../../harness/cluster/process-cluster.ts';
import type { Shape } from './shape.ts';
import { Violation } from './violation.ts';

interface World {
  readonly cluster: ProcessCluster;
  readonly shape: Shape;
  readonly random: Random;
}

/**
 * Each gets a node that has shut down, and one of its data disks. The node is started afterwards unless it is running.
 */
const FAULTS = {
  async 'late metadata'(node: NodeProcess, _disk: string, { cluster, random }: World) {
    const others = cluster.nodes.filter((other) => other !== node);
    for (const other of others) other.pause();
    const resuming = sleep(1000 + random.int(2000)).then(() => others.forEach((other) => void other.resume()));
    await Promise.all([node.start(), resuming]);
  },

  async 'padded indexes'(node: NodeProcess, _disk: string, { shape }: World) {
    for (const logDir of shape.logDirsOf(node.id)) {
      for (const name of readdirSync(logDir, { recursive: true, encoding: 'utf8' })) {
        const path = join(logDir, name);
        if (/^chaos-.*\.(time)?index$/.test(name)) truncateSync(path, statSync(path).size + 2400);
      }
    }
  },

  async 'missing disk'(node: NodeProcess, disk: string) {
    renameSync(disk, `${disk}.away`);
    mkdirSync(disk);
    if (await node.launch().started) throw new Violation(`node ${node.id} has started although ${disk} is not mounted`);
    putBack(disk);
  },

  async 'dead disk'(node: NodeProcess, disk: string, { random }: World) {
    renameSync(disk, `${disk}.away`);
    writeFileSync(disk, '');
    await runForAWhile(node, random);
    putBack(disk);
  },

  async 'restored disk'(node: NodeProcess, disk: string, { random }: World) {
    cpSync(disk, `${disk}.away`, { recursive: true });
    await runForAWhile(node, random);
    putBack(disk);
  },
};

export type WorldFault = keyof typeof FAULTS;

export const isWorldFault = (kind: string): kind is WorldFault => kind in FAULTS;

/** Returns the faults that a cluster of this shape must survive. */
export function worldFaultsOf(shape: Shape | undefined): WorldFault[] {
  if (shape === undefined) return [];
  const [{ length: dataDisks }, { length: logDirs }] = [
    shape.dataDisksOf(1),
    shape.propertiesOf(1)['log.dirs']!.split(','),
  ];
  const ofDisks: WorldFault[] = dataDisks > 0 ? ['missing disk', 'restored disk'] : [];
  return ['late metadata', 'padded indexes', ...ofDisks, ...(logDirs > 1 ? ['dead disk' as const] : [])];
}

/** Causes a fault, and resolves once the node is running again. */
export async function changeWorld(kind: WorldFault, node: NodeProcess, world: World): Promise<void> {
  const disks = world.shape.dataDisksOf(node.id);
  await node.stop();
  await FAULTS[kind](node, disks[world.random.int(disks.length)] ?? '', world);
  if (!node.isRunning) await node.start();
}

async function runForAWhile(node: NodeProcess, random: Random): Promise<void> {
  await node.start();
  await sleep(1000 + random.int(2000));
  await node.stop();
}

function putBack(disk: string): void {
  rmSync(disk, { recursive: true });
  renameSync(`${disk}.away`, disk);
}
