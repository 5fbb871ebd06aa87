/**
 * Random faults of all kinds.
 */
import type { SimNode } from '../cluster/sim-node.ts';
import type { Simulation } from '../cluster/simulation.ts';
import type { Scenario } from './scenario.ts';
import { between, deaths, someLeader, someNode } from './victims.ts';

const ROUNDS = 10;

type Disruption = (simulation: Simulation) => void;

const victims: readonly ((simulation: Simulation) => SimNode | undefined)[] = [
  someNode,
  someLeader,
  ({ activeController }) => activeController,
];

const faults: readonly Disruption[] = [
  (simulation) => someNode(simulation)?.pause(),
  (simulation) => {
    for (const node of simulation.nodes) node.resume();
  },
  (simulation) => {
    const from = someNode(simulation);
    const to = someNode(simulation);
    if (from !== undefined && to !== undefined && from !== to) simulation.network.block(from.id, to.id);
  },
  (simulation) => {
    const node = someNode(simulation);
    const others = simulation.nodes.filter((other) => other !== node).map(({ id }) => id);
    if (node !== undefined) simulation.network.split([node.id], others);
  },
  (simulation) => simulation.network.heal(),
  (simulation) => {
    for (const node of simulation.nodes) node.start();
  },
  (simulation) => {
    const node = someNode(simulation);
    if (node !== undefined) node.disk = { maxLatencyMs: 300 };
  },
];

export const chaos: Scenario = {
  name: 'chaos',
  nodes: 4,
  voters: 3,
  hasLongTurns: true,
  async disrupt({ simulation }) {
    const { random } = simulation;
    const mayLose = random.int(2) === 0;
    for (let round = 0; round < ROUNDS; round++) {
      const victim = random.int(3) === 0 ? victims[random.int(victims.length)]!(simulation) : undefined;
      if (victim !== undefined) deaths[random.int(deaths.length)]!(victim, simulation, mayLose);
      else faults[random.int(faults.length)]!(simulation);
      await simulation.pass(between(simulation, 50, 2500));
    }
  },
};
