/**
 * Measures how long producers wait when one of three nodes fails. The program tests/system/durability/failover runs the
 * cluster and the producers.
 */
import { spawn } from 'node:child_process';
import { text } from 'node:stream/consumers';
import type { Measurement, MetricName } from '../report/metrics.ts';
import { failoverProgram } from '../systems/repository.ts';
import type { LifecycleScenario } from './scenario.ts';

const TIMEOUT_MS = 600_000;
const METRICS: readonly MetricName[] = ['leaderKillMs', 'controllerKillMs', 'rollingMs'];

const HEAPS: Readonly<Record<string, string>> = { jvm: '1g', 'jvm-256m': '256m' };

const TIGHT: Readonly<Record<string, string>> = {
  'broker.session.timeout.ms': '3000',
  'broker.heartbeat.interval.ms': '500',
  'controller.quorum.fetch.timeout.ms': '500',
  'controller.quorum.election.timeout.ms': '500',
};

/** Returns the program's arguments for a system. */
export function failoverArgs(
  system: string,
  workDirectory: string,
  properties: Readonly<Record<string, string>>,
): string[] {
  const heap = HEAPS[system];
  return [
    failoverProgram,
    '--work',
    workDirectory,
    ...(heap === undefined ? [] : ['--jvm-heap', heap]),
    ...Object.entries(properties).flatMap(([name, value]) => ['--property', `${name}=${value}`]),
  ];
}

function failover(name: string, timeouts: string, properties: Readonly<Record<string, string>>): LifecycleScenario {
  return {
    kind: 'lifecycle',
    name,
    about:
      `Three combined nodes, 6 partitions, RF 3, min ISR 2, acks=all, ${timeouts}. Time from kill -9 of a leader, and of the active ` +
      'controller, until every partition acknowledges records again; longest wait for an acknowledgement during a rolling restart.',
    metrics: METRICS,
    set: 'full',
    needsStorage: true,
    run: async ({ system, workDirectory }) => {
      // The failover program exits when its standard input closes, which happens at the latest when this process exits.
      const args = failoverArgs(system.name, workDirectory, properties);
      const child = spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'inherit'], timeout: TIMEOUT_MS });
      const line = await text(child.stdout);
      if (line === '') throw new Error('the cluster did not recover; see the output above');
      return JSON.parse(line) as Measurement;
    },
  };
}

export const failoverScenarios: readonly LifecycleScenario[] = [
  failover('failover', "Kafka's default timeouts", {}),
  failover('failover-tight', 'session timeout 3 s, quorum timeouts 500 ms', TIGHT),
];
