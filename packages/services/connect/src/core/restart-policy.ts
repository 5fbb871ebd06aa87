/** Decides what happens to a connector or task that has failed. */
import { type BackoffSettings, backoffMs, stackOf } from '@skarab/base';
import { codeOf, isRetriable } from './connect-error.ts';

/** Why a job has ended. It can be sent to another thread. */
export interface Failure {
  /** `retriable` means that the other system is away, `fenced` that Kafka has ended the task's transaction, and `permanent` that a person must act. */
  readonly kind: 'retriable' | 'fenced' | 'permanent' | 'other';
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
/** A worker that wakes up after its session can fence the task that has replaced its own. Kafka reports that, and a timeout, with one of these. */
const FENCED = /^(PRODUCER_FENCED|INVALID_PRODUCER_EPOCH|INVALID_TXN_STATE|INVALID_PRODUCER_ID_MAPPING)$/;
/** A task whose transactions always time out must not restart for ever. */
const MAX_FENCES = 10;
/** No transaction takes this long, so that such a run has committed some. */
const PROVEN_MS = 3_600_000;

/** `hide` removes the secrets from a text. */
export function failureOf(error: unknown, hide: (text: string) => string): Failure {
  return { kind: kindOf(error), trace: hide(stackOf(error)).slice(0, MAX_TRACE_LENGTH) };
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

  /** `ranMs` is how long the job has run. After a run that was longer than the longest back-off, the back-off begins again. */
  onFailure({ kind }: Failure, ranMs: number): Recovery {
    if (ranMs > PROVEN_MS) this.#fences = 0;
    const isPassing = kind === 'retriable' || (kind === 'fenced' && ++this.#fences <= MAX_FENCES);
    if (kind === 'permanent' || !(isPassing || this.#restartsFailed)) return { state: 'FAILED', delayMs: undefined };
    if (ranMs > this.#backoff.maxMs) this.#failures = 0;
    return { state: kind === 'retriable' ? 'RUNNING' : 'FAILED', delayMs: backoffMs(this.#backoff, this.#failures++) };
  }
}
