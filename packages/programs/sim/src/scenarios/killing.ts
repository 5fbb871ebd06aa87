/**
 * Processes are killed, paused or restarted, and machines lose power.
 */

import type { Victim } from './faults.ts';
import type { Scenario } from './scenario.ts';
import { between, mayLosePower, someLeader, someNode } from './victims.ts';

export const leaderKilled = killedTwice('leader-killed', someLeader);

export const controllerKilled = killedTwice('controller-killed', ({ activeController }) => activeController);

export const allKilled: Scenario = {
  name: 'all-killed',
  async disrupt({ simulation }) {
    for (const node of simulation.nodes) {
      node.kill();
      await simulation.pass(between(simulation, 0, 100));
    }
    await simulation.pass(between(simulation, 100, 5000));
    for (const node of simulation.nodes) {
      node.start();
      await simulation.pass(between(simulation, 0, 500));
    }
  },
};

export const rollingRestart: Scenario = {
  name: 'rolling-restart',
  async disrupt({ simulation }) {
    for (const node of simulation.nodes) {
      await simulation.until('the node is running', () => node.isServing, 30_000);
      await simulation.run('a node shuts down cleanly', node.stop(), 60_000);
      await simulation.pass(between(simulation, 10, 1000));
      node.start();
      await simulation.until('the node is running again', () => node.isServing, 30_000);
      await simulation.pass(between(simulation, 100, 2000));
    }
  },
};

export const paused: Scenario = {
  name: 'paused',
  async disrupt({ simulation }) {
    for (let round = 0; round < 3; round++) {
      const node = simulation.random.int(2) === 0 ? someLeader(simulation) : simulation.activeController;
      node?.pause();
      await simulation.pass(between(simulation, 100, 8000));
      node?.resume();
      await simulation.pass(between(simulation, 50, 2000));
    }
  },
};

export const powerLoss: Scenario = {
  name: 'power-loss',
  async disrupt({ simulation }) {
    for (let round = 0; round < 3; round++) {
      const node = simulation.random.int(2) === 0 ? someLeader(simulation) : someNode(simulation);
      if (node !== undefined && mayLosePower(simulation, node)) node.crash();
      await simulation.pass(between(simulation, 50, 5000));
      node?.start();
      await simulation.pass(between(simulation, 50, 4000));
    }
  },
};

/**
 * All machines lose power at once. The brokers flush every write, so that the whole ISR has all acknowledged records on
 * disk.
 */
export const powerLossOfAll: Scenario = {
  name: 'power-loss-of-all',
  properties: { 'log.flush.interval.messages': '1' },
  async disrupt({ simulation }) {
    for (const node of simulation.nodes) node.crash();
    await simulation.pass(between(simulation, 100, 3000));
    for (const node of simulation.nodes) {
      node.start();
      await simulation.pass(between(simulation, 0, 500));
    }
  },
};

function killedTwice(name: string, victim: Victim): Scenario {
  return {
    name,
    async disrupt({ simulation }) {
      for (let round = 0; round < 2; round++) {
        const node = victim(simulation);
        node?.kill();
        await simulation.pass(between(simulation, 50, 6000));
        node?.start();
        await simulation.pass(between(simulation, 50, 3000));
      }
    },
  };
}
