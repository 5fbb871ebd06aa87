/** Decides what happens to a connector or task that has failed. */
import { type BackoffSettings, backoffMs, stackOf } from '@skarab/base';
import { codeOf, isRetriable } from './connect-error.ts';

/** Why a job has ended. It can be sent to another thread. */
export interface Failure {
  /** `retriable` means that the other system is away, and `permanent` that a person must act. */
  readonly kind: 'retriable' | 'permanent' | 'other';
  readonly trace: string;
}

export interface Recovery {
  /** The state that the job shows until it runs again. */
  readonly state: 'RUNNING' | 'FAILED';
  /** Undefined if the job waits for a person. */
  readonly delayMs: number | undefined;
}

/** A trace must fit into a record of the status topic. */
const MAX_TRACE_LENGTH = 32_000;

/** `hide` removes the secrets from a text. */
export function failureOf(error: unknown, hide: (text: string) => string): Failure {
  const kind = isPermanent(error) ? 'permanent' : isRetriable(error) ? 'retriable' : 'other';
  return { kind, trace: hide(stackOf(error)).slice(0, MAX_TRACE_LENGTH) };
}

const isPermanent = (error: unknown): boolean =>
  codeOf(error) === 'PERMANENT' || (error instanceof Error && isPermanent(error.cause));

export class RestartPolicy {
  readonly #backoff: BackoffSettings;
  readonly #restartsFailed: boolean;
  #failures = 0;

  constructor(backoff: BackoffSettings, restartsFailed: boolean) {
    this.#backoff = backoff;
    this.#restartsFailed = restartsFailed;
  }

  /** `ranMs` is how long the job has run. After a run that was longer than the longest back-off, the back-off begins again. */
  onFailure({ kind }: Failure, ranMs: number): Recovery {
    if (kind === 'permanent' || (kind === 'other' && !this.#restartsFailed))
      return { state: 'FAILED', delayMs: undefined };
    if (ranMs > this.#backoff.maxMs) this.#failures = 0;
    return { state: kind === 'retriable' ? 'RUNNING' : 'FAILED', delayMs: backoffMs(this.#backoff, this.#failures++) };
  }
}
