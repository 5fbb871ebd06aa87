/** Decides whether and when a failed connector or task restarts. */
import { type BackoffSettings, backoffMs, stackOf } from '@skarab/base';
import { codeOf, isRetriable } from './connect-error.ts';

/** Why a connector or task failed. It is plain data, so it can be sent to another thread. */
export interface Failure {
  /**
   * The kind of failure:
   *
   * - `retriable`: the external system is unavailable.
   * - `fenced`: Kafka fenced the task's producer or aborted its transaction.
   * - `permanent`: an operator must intervene.
   */
  readonly kind: 'retriable' | 'fenced' | 'permanent' | 'other';
  readonly trace: string;
}

export interface Recovery {
  /** The state that the job reports until it restarts. */
  readonly state: 'RUNNING' | 'FAILED';
  /** The delay before the automatic restart, or undefined if it must be restarted by hand. */
  readonly delayMs: number | undefined;
}

/** Stack traces are truncated, so that they fit into a status topic record. */
const MAX_TRACE_LENGTH = 32_000;
/**
 * The errors for a fenced producer or a transaction timeout. A healthy task can get them too, if a zombie worker wakes
 * up and fences the task.
 */
const FENCED = /^(PRODUCER_FENCED|INVALID_PRODUCER_EPOCH|INVALID_TXN_STATE|INVALID_PRODUCER_ID_MAPPING)$/;
/**
 * The limit on automatic restarts after fencing, so that a task whose transactions always time out does not restart
 * forever.
 */
const MAX_FENCES = 10;
/** A job that has run for this long must have committed transactions, so its count of fencing errors is reset. */
const HEALTHY_RUN_MS = 3_600_000;

/** Classifies an error, and captures its stack trace with secrets redacted. */
export function captureFailure(error: unknown, redact: (text: string) => string): Failure {
  return { kind: kindOf(error), trace: redact(stackOf(error)).slice(0, MAX_TRACE_LENGTH) };
}

function kindOf(error: unknown): Failure['kind'] {
  if (isPermanent(error)) return 'permanent';
  if (isRetriable(error)) return 'retriable';
  return FENCED.test(codeOf(error) ?? '') ? 'fenced' : 'other';
}

const isPermanent = (error: unknown): boolean =>
  codeOf(error) === 'PERMANENT' || (error instanceof Error && isPermanent(error.cause));

export class RestartPolicy {
  readonly #backoff: BackoffSettings;
  readonly #restartsFailed: boolean;
  #failures = 0;
  #fences = 0;

  constructor(backoff: BackoffSettings, restartsFailed: boolean) {
    this.#backoff = backoff;
    this.#restartsFailed = restartsFailed;
  }

  /**
   * Decides whether and when to restart after a failure. `ranMs` is how long the job ran. If that is longer than the
   * maximum backoff, the backoff is reset.
   */
  onFailure({ kind }: Failure, ranMs: number): Recovery {
    if (ranMs > HEALTHY_RUN_MS) this.#fences = 0;
    const isTransient = kind === 'retriable' || (kind === 'fenced' && ++this.#fences <= MAX_FENCES);
    if (kind === 'permanent' || !(isTransient || this.#restartsFailed)) return { state: 'FAILED', delayMs: undefined };
    if (ranMs > this.#backoff.maxMs) this.#failures = 0;
    return { state: kind === 'retriable' ? 'RUNNING' : 'FAILED', delayMs: backoffMs(this.#backoff, this.#failures++) };
  }
}
