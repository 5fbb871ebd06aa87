/**
 * The metrics of a worker, its connectors and tasks, and their plugins. The names match what the Prometheus JMX
 * exporter produces for a JVM worker.
 */
import { withDeadline } from '@skarab/base';
import type { CollectedSeries, Labels, MetricsRegistry } from '@skarab/telemetry';
import { isTask } from '../core/job.ts';
import type { MetricSample } from '../job/job-contract.ts';
import type { SupervisedJob } from './supervised-job.ts';
import type { Supervisor } from './supervisor.ts';
import type { WorkerDependencies } from './worker-dependencies.ts';

/** A scrape omits the metrics of a plugin thread that does not respond within this time. */
const SAMPLE_TIMEOUT_MS = 1000;

export function addWorkerMetrics(
  registry: MetricsRegistry,
  common: Labels,
  dependencies: WorkerDependencies,
  supervisor: Supervisor,
): void {
  const { membership, clock } = dependencies;
  const labelsOf = ({ job }: SupervisedJob): Labels => ({
    ...common,
    connector: job.connector,
    ...(isTask(job) && { task: String(job.task) }),
  });

  const ofKind = (tasks: boolean): SupervisedJob[] => supervisor.jobs().filter(({ job }) => isTask(job) === tasks);
  const gauge = (name: string, help: string, read: () => number): void =>
    registry.gauge(`kafka_connect_worker_${name}`, help, read, common);
  gauge('connector_count', 'Connectors on this worker', () => ofKind(false).length);
  gauge('task_count', 'Tasks on this worker', () => ofKind(true).length);
  gauge('rebalance_epoch', 'The generation of the group', () => membership.generation);
  gauge('leader', '1 if this worker leads its group', () => Number(membership.isLeader));

  for (const [name, tasks] of [
    ['connector', false],
    ['connector_task', true],
  ] as const) {
    const names = [...Object.keys(common), 'connector', ...(tasks ? ['task'] : [])];
    registry.collected(`kafka_connect_${name}_status`, '1 for the current state', 'gauge', [...names, 'status'], () =>
      ofKind(tasks).map((job) => [{ ...labelsOf(job), status: (job.state ?? 'UNASSIGNED').toLowerCase() }, 1]),
    );
    registry.collected(
      `kafka_connect_${name}_failures_total`,
      'Failures since the last reconfiguration or manual restart',
      'counter',
      names,
      () => ofKind(tasks).map((job) => [labelsOf(job), job.failures]),
    );

    registry.collected(`kafka_connect_${name}_stalled`, '1 while any work makes no progress', 'gauge', names, () =>
      ofKind(tasks).map((job) => [labelsOf(job), Number(job.stalledSinceMs.size > 0)]),
    );
    registry.collected(
      `kafka_connect_${name}_stalled_seconds`,
      'How long each current stall has lasted',
      'gauge',
      [...names, 'cause'],
      () =>
        ofKind(tasks).flatMap((job) =>
          Array.from(
            job.stalledSinceMs,
            ([cause, sinceMs]): CollectedSeries => [
              { ...labelsOf(job), cause },
              (clock.monotonicMs() - sinceMs) / 1000,
            ],
          ),
        ),
    );
  }

  const series = new Map<string, CollectedSeries[]>();
  const add = (job: SupervisedJob, { name, help, type, labels, value }: MetricSample): void => {
    const all = { ...labels, ...labelsOf(job) };
    if (!series.has(name)) registry.collected(name, help, type, Object.keys(all), () => series.get(name)!);
    series
      .set(name, series.get(name) ?? [])
      .get(name)!
      .push([all, value]);
  };

  registry.beforeScrape(async () => {
    const jobs = supervisor.jobs();
    const sampled = await Promise.all(
      jobs.map((job) => withDeadline(clock, SAMPLE_TIMEOUT_MS, job.metrics(), () => []).catch(() => [])),
    );
    for (const name of series.keys()) series.set(name, []);
    for (const [i, samples] of sampled.entries()) for (const sample of samples) add(jobs[i]!, sample);
  });
}
