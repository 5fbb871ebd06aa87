/**
 * Kills, pauses or disconnects nodes, one after the other.
 */
import type { SimNode } from '../cluster/sim-node.ts';
import type { Simulation } from '../cluster/simulation.ts';
import { between, deaths } from './victims.ts';

export type Victim = (simulation: Simulation) => SimNode | undefined;

/** Blocks the connections between a node and all others, in one or both directions. */
function cutOff(node: SimNode, { nodes, network, random }: Simulation): void {
  const direction = random.int(3);
  for (const { id } of nodes) {
    if (id === node.id) continue;
    if (direction !== 0) network.block(node.id, id);
    if (direction !== 1) network.block(id, node.id);
  }
}

const faults: readonly ((node: SimNode, simulation: Simulation, mayLose: boolean) => void)[] = [
  ...deaths,
  (node) => node.pause(),
  cutOff,
];

/** Causes one fault per round at one of the victims, and repairs it. */
export async function causeFaults(simulation: Simulation, victims: readonly Victim[], rounds: number): Promise<void> {
  const { random, network } = simulation;
  const mayLose = random.int(2) === 0;
  for (let round = 0; round < rounds; round++) {
    const victim = victims[random.int(victims.length)]!(simulation);
    if (victim !== undefined) faults[random.int(faults.length)]!(victim, simulation, mayLose);
    await simulation.pass(between(simulation, 50, 5000));
    network.heal();
    victim?.resume();
    victim?.start();
    await simulation.pass(between(simulation, 50, 2000));
  }
}
