/**
 * Connection resets between healthy nodes.
 */
import assert from 'node:assert/strict';
import type { Simulation } from '../cluster/simulation.ts';
import type { Scenario } from './scenario.ts';
import { between, registrations, someNode } from './victims.ts';

/** Returns the leaders and epochs of all partitions and of the quorum, and the fenced brokers. */
function leaderships(simulation: Simulation) {
  const partitions = registrations(simulation).map(({ leader, leaderEpoch }) => ({ leader, leaderEpoch }));
  const { leader, image } = simulation.activeController?.kafka?.metadata ?? {};
  const fenced = [...(image?.cluster.brokers.values() ?? [])].filter((broker) => broker.fenced).map(({ id }) => id);
  return { quorum: leader, partitions, fenced };
}

/**
 * Resets all connections, as a load balancer may do, even while a node is busy. No leader may change and no broker may
 * be fenced.
 */
export const connectionsReset: Scenario = {
  name: 'connections-reset',
  async disrupt({ simulation }) {
    const before = leaderships(simulation);
    for (let round = 0; round < 8; round++) {
      const busy = simulation.random.int(2) === 0 ? someNode(simulation) : undefined;
      busy?.pause();
      simulation.network.reset();
      await simulation.pass(between(simulation, 1, 600));
      busy?.resume();
      await simulation.pass(between(simulation, 1, 2500));
      assert.deepEqual(leaderships(simulation), before);
    }
  },
};
