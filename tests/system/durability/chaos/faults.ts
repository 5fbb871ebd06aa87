/**
 * The faults: how often each kind happens, which nodes it affects, and how these recover.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '@skarab/base';
import type { ClusterWatch } from '../../../harness/cluster/cluster-watch.ts';
import type { NodeProcess } from '../../../harness/cluster/node-process.ts';
import type { ProcessCluster } from '../../../harness/cluster/process-cluster.ts';
import type { Shape } from './shape.ts';
import { changeWorld, isWorldFault, type WorldFault, worldFaultsOf } from './world-faults.ts';

export type FaultKind =
  | 'kill leader'
  | 'kill active controller'
  | 'kill all'
  | 'pause leader'
  | 'pause active controller'
  | 'restart'
  | 'restart all'
  | 'kill while starting'
  | WorldFault;

/** Relative frequency of each kind. */
const WEIGHTS: Readonly<Record<FaultKind, number>> = {
  'kill leader': 5,
  'kill active controller': 4,
  'kill all': 1,
  'pause leader': 2,
  'pause active controller': 2,
  restart: 3,
  'restart all': 1,
  'kill while starting': 2,
  'late metadata': 1,
  'padded indexes': 1,
  'missing disk': 1,
  'dead disk': 1,
  'restored disk': 1,
};

/** If all nodes stop at once, the last ones wait for a controller that is gone. They are killed after this time. */
const STOP_TIMEOUT_MS = 4000;

/** Chooses a random kind among those that are possible. */
export function drawFault({ random, shape }: FaultScene): FaultKind {
  const all = Object.entries(WEIGHTS) as [FaultKind, number][];
  const kinds = all.filter(([kind]) => !isWorldFault(kind) || worldFaultsOf(shape).includes(kind));
  let rest = random.int(kinds.reduce((sum, [, weight]) => sum + weight, 0));
  for (const [kind, weight] of kinds) {
    if (rest < weight) return kind;
    rest -= weight;
  }
  return 'kill leader';
}

export interface FaultScene {
  readonly cluster: ProcessCluster;
  readonly watch: ClusterWatch;
  /** Undefined if the cluster has the default configuration. */
  readonly shape: Shape | undefined;
  readonly random: Random;
  readonly maxPauseMs: number;
}

/** Chooses the nodes for a fault. */
export async function victimsOf(kind: FaultKind, { cluster, watch, random }: FaultScene): Promise<NodeProcess[]> {
  if (kind.endsWith(' all')) return [...cluster.nodes];
  if (kind === 'restart' || kind === 'kill while starting' || isWorldFault(kind))
    return [cluster.nodes[random.int(cluster.nodes.length)]!];
  if (kind.endsWith('controller')) {
    const active = await watch.activeController();
    return active === undefined ? [] : [cluster.node(active)];
  }
  await watch.refresh();
  const leaders = [...watch.partitions.values()].filter(({ leaderId }) => leaderId >= 0);
  return leaders.length === 0 ? [] : [cluster.node(leaders[random.int(leaders.length)]!.leaderId)];
}

/**
 * Causes a fault, and resolves once the nodes are running again.
 *
 * @throws Error if a node does not start.
 */
export async function inflict(kind: FaultKind, victims: readonly NodeProcess[], scene: FaultScene): Promise<void> {
  const { random, maxPauseMs } = scene;
  if (isWorldFault(kind)) return changeWorld(kind, victims[0]!, { ...scene, shape: scene.shape! });
  if (kind.startsWith('pause')) {
    for (const node of victims) node.pause();
    await sleep(300 + random.int(maxPauseMs));
    for (const node of victims) node.resume();
    return;
  }

  if (kind.startsWith('restart')) {
    await Promise.race([Promise.all(victims.map((node) => node.stop())), sleep(STOP_TIMEOUT_MS)]);
  }

  await Promise.all(victims.map((node) => node.kill()));
  if (kind === 'kill while starting') {
    for (const node of victims) {
      node.launch();
      await sleep(100 + random.int(900));
      await node.kill();
    }
  }

  await sleep(random.int(1500));
  await Promise.all(victims.map((node) => node.start()));
}
