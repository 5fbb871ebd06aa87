/**
 * Members of a group join, leave and die for ten minutes, and brokers die now and then.
 */
import type { SimNode } from '../cluster/sim-node.ts';
import type { Simulation } from '../cluster/simulation.ts';
import { Churn, SESSION_TIMEOUT_MS } from '../workloads/churn.ts';
import type { Scenario } from './scenario.ts';
import { between, someLeader, someNode } from './victims.ts';

const DURATION_MS = 600_000;
/**
 * The longest pause of a broker, which is shorter than a broker session. After a longer pause, a replaced coordinator
 * could send outdated responses before it learns of its successor.
 */
const MAX_PAUSE_MS = 3000;

const victims: readonly ((simulation: Simulation) => SimNode | undefined)[] = [
  someNode,
  someLeader,
  (simulation) => someLeader(simulation, '__consumer_offsets', 1),
  ({ activeController }) => activeController,
];

export const churn: Scenario = {
  name: 'churn',
  properties: {
    'group.consumer.min.session.timeout.ms': '1000',
    'group.consumer.session.timeout.ms': String(SESSION_TIMEOUT_MS),
    'group.consumer.min.heartbeat.interval.ms': '500',
    'group.consumer.heartbeat.interval.ms': '2000',
  },
  workload: (...world) => new Churn(...world),
  async disrupt({ simulation }) {
    const { random, clock } = simulation;
    const endMs = clock.monotonicMs() + DURATION_MS;
    while (clock.monotonicMs() < endMs) {
      await simulation.pass(between(simulation, 1000, 60_000));
      const victim = victims[random.int(victims.length)]!(simulation);
      if (random.int(2) === 0) {
        victim?.kill();
        await simulation.pass(between(simulation, 50, 10_000));
        victim?.start();
      } else {
        victim?.pause();
        await simulation.pass(between(simulation, 50, MAX_PAUSE_MS));
        victim?.resume();
      }
    }
  },
};

/** The churn scenario with the consumers of @skarab/client. */
export const clientChurn: Scenario = {
  ...churn,
  name: 'client-churn',
  workload: (...world) => new Churn(...world, true),
};
