/** Chooses the nodes into which faults are injected. */
import type { MetadataImage, PartitionRegistration } from '@skarab/metadata';
import type { SimNode } from '../cluster/sim-node.ts';
import type { Simulation } from '../cluster/simulation.ts';
import { PARTITIONS, TOPIC } from './scenario.ts';

/** Returns a topic's partitions, from the node that has the newest metadata. */
export function registrations(simulation: Simulation, topic = TOPIC): readonly PartitionRegistration[] {
  return Object.values(newestImage(simulation)?.topics.byName.get(topic)?.partitions ?? {});
}

function newestImage({ nodes }: Simulation): MetadataImage | undefined {
  const images = nodes.flatMap(({ kafka }) => (kafka?.metadata === undefined ? [] : [kafka.metadata.image]));
  return images.toSorted((a, b) => b.provenance.lastContainedOffset - a.provenance.lastContainedOffset)[0];
}

/** Returns a random running node, if there is one. */
export function someNode({ nodes, random }: Simulation): SimNode | undefined {
  const serving = nodes.filter(({ isServing }) => isServing);
  return serving[random.int(serving.length)];
}

/** Picks a random partition and returns its leader, or undefined if that leader is not running. */
export function someLeader(simulation: Simulation, topic = TOPIC, partitions = PARTITIONS): SimNode | undefined {
  const leader = registrations(simulation, topic)[simulation.random.int(partitions)]?.leader ?? -1;
  const node = leader > 0 ? simulation.node(leader) : undefined;
  return node?.isServing === true ? node : undefined;
}

/**
 * True if a power loss of this node cannot lose acknowledged records: every partition has another running replica that
 * is in the ISR or ELR. Kafka guarantees no more than that.
 */
export function mayLosePower(simulation: Simulation, { id }: SimNode): boolean {
  const holds = (other: number): boolean => other !== id && simulation.node(other).isServing;
  const topics = [...(newestImage(simulation)?.topics.byName.values() ?? [])];
  const all = topics.flatMap(({ partitions }) => Object.values(partitions));
  return all.every(({ isr, elr }) => [...isr, ...elr].some(holds));
}

/**
 * The ways in which a node dies.
 *
 * The controller treats a kill as an unclean shutdown, just like a power loss. In runs with power losses, the same rule
 * therefore applies to both: the node may die only if another replica has all its records.
 */
export const deaths: readonly ((node: SimNode, simulation: Simulation, mayLose: boolean) => void)[] = [
  (node, simulation, mayLose) => {
    if (!mayLose || mayLosePower(simulation, node)) node.kill();
  },
  (node, simulation, mayLose) => {
    if (mayLose && mayLosePower(simulation, node)) node.crash();
    else if (!mayLose) node.kill();
  },
];

/** Returns a random number from `minMs` up to `maxMs`. */
export function between({ random }: Simulation, minMs: number, maxMs: number): number {
  return minMs + random.int(maxMs - minMs);
}
