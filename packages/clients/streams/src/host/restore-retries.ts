/**
 * Retries a restoration until it succeeds. After a retriable error, it continues with the same local state. If the
 * state is corrupted, it starts again with an empty state.
 */
import { setMaxListeners } from 'node:events';
import { backoffMs, KafkaError, sleep } from '@skarab/base';
import type { StorePlan } from '../core/topology/plan.ts';
import { CorruptedStateError } from '../engines/engine.ts';
import type { MemberDependencies } from './member-dependencies.ts';
import type { TaskState } from './task-state.ts';

export interface StateWork {
  readonly name: string;
  readonly plans: readonly StorePlan[];
  /**
   * Runs one attempt. `state` is undefined for a task without stores. `signal` also aborts if the attempt fails, which
   * cancels the restoration of the other stores.
   */
  readonly attempt: (state: TaskState | undefined, signal: AbortSignal) => Promise<void>;
  /** Called before a corrupted state is closed. */
  readonly onCorrupted?: (error: CorruptedStateError) => void;
}

/** Resolves when an attempt has succeeded, or when `signal` aborts. A non-retriable error stops the application. */
export async function attemptWithState(
  dependencies: MemberDependencies,
  work: StateWork,
  signal: AbortSignal,
): Promise<void> {
  const { stateManager, context, telemetry } = dependencies;
  const { name, plans } = work;

  for (let failures = 0; !signal.aborted; failures++) {
    const attempt = new AbortController();
    const abort = (): void => attempt.abort(signal.reason);
    let state: TaskState | undefined;
    signal.addEventListener('abort', abort);
    setMaxListeners(0, attempt.signal);

    try {
      state = plans.length === 0 ? undefined : await stateManager.open(name, plans);
      signal.throwIfAborted();
      if (state?.failure !== undefined) throw state.failure;
      return await work.attempt(state, attempt.signal);
    } catch (error) {
      attempt.abort(error);
      if (signal.aborted) return;
      if (error instanceof CorruptedStateError && state !== undefined) {
        state.failure = error;
        work.onCorrupted?.(error);
        stateManager.release(name);
      } else if (error instanceof KafkaError && error.retriable)
        telemetry.report({ type: 'waiting', message: `cannot start ${name} yet: ${error.message}` });
      else return dependencies.fail(error);
    } finally {
      signal.removeEventListener('abort', abort);
    }

    await sleep(context.clock, backoffMs(context.cluster.settings.retry, failures), signal);
  }
}
