/** Repeats a task of tiered storage every `remote.log.manager.task.interval.ms`, and sooner after a failure. */
import { backoffMs, KafkaError, type LogFields, sleep, stackOf } from '@skarab/base';
import type { TieringEnvironment } from '../ports.ts';

interface RepeatedTask {
  /** The message that is logged after a failure. */
  readonly failure: string;
  readonly fields: LogFields;
  /** Runs the task once. Resolves with true if more work is waiting, so that it should run again immediately. */
  run(): Promise<boolean>;
}

/** Resolves once `signal` is aborted and the task has ended. Never rejects. */
export async function repeat(
  { config, clock, logger }: Pick<TieringEnvironment, 'config' | 'clock' | 'logger'>,
  signal: AbortSignal,
  task: RepeatedTask,
): Promise<void> {
  const intervalMs = config().get('remote.log.manager.task.interval.ms');
  const retry = {
    initialMs: config().get('remote.log.manager.task.retry.backoff.ms'),
    maxMs: Math.min(config().get('remote.log.manager.task.retry.backoff.max.ms'), intervalMs),
  };

  for (let failures = 0; !signal.aborted; ) {
    try {
      const hasMore = await task.run();
      failures = 0;
      if (!hasMore) await sleep(clock, intervalMs, signal);
    } catch (error) {
      if (signal.aborted) return;
      logger.warn(
        { ...task.fields, error: error instanceof KafkaError ? error.message : stackOf(error) },
        task.failure,
      );
      await sleep(clock, backoffMs(retry, failures++), signal);
    }
  }
}
