/** The metrics of the service. */
import type { ServiceContext } from '@skarab/service';
import { ANOMALY_KINDS } from '../core/anomalies/find-anomalies.ts';
import { type ExecutionStatus, hasEnded } from '../core/execution/status.ts';
import type { Rebalancer } from '../host/rebalancer.ts';
import type { Monitor } from './monitor.ts';

const PREFIX = 'skarab_rebalancer_';

export function registerMetrics({ metrics, clock }: ServiceContext, rebalancer: Rebalancer, monitor: Monitor): void {
  const ofExecution = (name: string, help: string, read: (status: ExecutionStatus) => number): void =>
    metrics.gauge(`${PREFIX}execution_${name}`, `${help} It is 0 without an execution.`, () => {
      const status = monitor.execution?.status;
      return status === undefined || hasEnded(status) ? 0 : read(status);
    });

  ofExecution('running', 'Whether any rebalancer of the cluster is executing.', () => 1);
  ofExecution('moves', 'The number of moves in the current execution.', ({ progress }) => progress.moves);
  ofExecution('moves_done', 'The number of completed moves.', ({ progress }) => progress.done);
  ofExecution(
    'bytes_left',
    'The bytes that remain to be copied.',
    ({ progress }) => progress.bytes - progress.copiedBytes,
  );
  ofExecution('seconds_left', 'The estimated time until the execution ends.', ({ leftMs }) => leftMs / 1000);
  ofExecution('throttle_bytes_per_second', 'The current replication throttle.', ({ throttle }) => throttle);
  metrics.collected(`${PREFIX}executions_total`, 'Executions that this instance has ended.', 'counter', ['state'], () =>
    Object.entries(monitor.endedCounts).map(([state, count]) => [{ state }, count]),
  );

  metrics.collected(`${PREFIX}anomalies`, 'The current anomalies of each kind.', 'gauge', ['kind'], () =>
    ANOMALY_KINDS.flatMap((kind) => {
      const count = monitor.anomalies.reported.filter((one) => one.finding.kind === kind).length;
      // While the cluster cannot be read, a count of 0 would only be a guess.
      return count === 0 && monitor.reasonNotReady !== undefined ? [] : [[{ kind }, count] as const];
    }),
  );
  metrics.collected(`${PREFIX}anomaly`, 'It is 1 for each current anomaly.', 'gauge', ['kind', 'subject'], () =>
    monitor.anomalies.reported.map(({ finding: { kind, subject } }) => [{ kind, subject }, 1]),
  );
  metrics.collected(
    `${PREFIX}webhook_failures_total`,
    'Requests to the webhook that have failed.',
    'counter',
    [],
    () => [[{}, monitor.webhook?.failures ?? 0]],
  );

  const startMs = clock.monotonicMs();
  metrics.gauge(
    `${PREFIX}sample_age_seconds`,
    'The time since the cluster was last read, or since the start.',
    () => (clock.monotonicMs() - (rebalancer.latest?.readMs ?? startMs)) / 1000,
  );
}
