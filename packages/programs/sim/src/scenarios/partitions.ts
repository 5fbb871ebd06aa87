/**
 * Network partitions and bad connections.
 */
import type { SimNode } from '../cluster/sim-node.ts';
import type { Simulation } from '../cluster/simulation.ts';
import type { Scenario } from './scenario.ts';
import { between, someLeader, someNode } from './victims.ts';

function othersThan({ nodes }: Simulation, node: SimNode): number[] {
  return nodes.filter(({ id }) => id !== node.id).map(({ id }) => id);
}

async function isolate(simulation: Simulation, node: SimNode | undefined): Promise<void> {
  if (node !== undefined) simulation.network.split([node.id], othersThan(simulation, node));
  await simulation.pass(between(simulation, 100, 9000));
  simulation.network.heal();
  await simulation.pass(between(simulation, 50, 3000));
}

/** Clients still reach the disconnected leader, which must not acknowledge their records. */
export const partitionedLeader: Scenario = {
  name: 'partitioned-leader',
  async disrupt({ simulation }) {
    for (let round = 0; round < 2; round++) await isolate(simulation, someLeader(simulation));
  },
};

export const partitionedController: Scenario = {
  name: 'partitioned-controller',
  async disrupt({ simulation }) {
    for (let round = 0; round < 2; round++) await isolate(simulation, simulation.activeController);
  },
};

/** Blocks network traffic in one direction only. */
export const oneWayPartition: Scenario = {
  name: 'one-way-partition',
  async disrupt({ simulation }) {
    for (let round = 0; round < 3; round++) {
      const node = someNode(simulation) ?? simulation.node(1);
      const isDeaf = simulation.random.int(2) === 0;
      for (const other of othersThan(simulation, node)) {
        if (simulation.random.int(4) === 0) continue;
        if (isDeaf) simulation.network.block(other, node.id);
        else simulation.network.block(node.id, other);
      }
      await simulation.pass(between(simulation, 100, 9000));
      simulation.network.heal();
      await simulation.pass(between(simulation, 50, 3000));
    }
  },
};

/** High packet loss and latency, and frequent connection resets. */
export const poorNetwork: Scenario = {
  name: 'poor-network',
  async disrupt({ simulation }) {
    const { network } = simulation;
    const normal = network.conditions;
    network.conditions = { maxLatencyMs: 80, lossShare: 0.1, retransmitMs: 400 };
    for (let round = 0; round < 4; round++) {
      const a = someNode(simulation);
      const b = someNode(simulation);
      if (a !== undefined && b !== undefined && a !== b) network.split([a.id], [b.id]);
      await simulation.pass(between(simulation, 50, 2500));
      network.heal();
      await simulation.pass(between(simulation, 50, 500));
    }
    network.conditions = normal;
  },
};
