/**
 * Cruise Control's user tasks: the proposal requests that this instance is working on or has recently completed. A
 * client that repeats its request gets the same task.
 */
import { type Clock, KafkaError } from '@skarab/base';
import { HttpError } from '@skarab/http';
import type { Proposal } from '../core/proposal/proposal.ts';

export interface UserTask {
  readonly id: string;
  /** The request's method and URL. */
  readonly url: string;
  readonly client: string;
  /** The requested operation as JSON. It distinguishes requests that have the same URL but different bodies. */
  readonly body: string;
  /** Whether the task executes its proposal (`dryrun=false`). */
  readonly executes: boolean;
  readonly startMs: number;
  /** Resolves when `outcome` has been set. It never rejects. */
  readonly settled: Promise<void>;
  outcome?: Proposal | Error;
  /** Whether a client has received the outcome. */
  isDelivered: boolean;
}

interface TaskRequest extends Pick<UserTask, 'url' | 'client' | 'executes' | 'body'> {
  /** The `User-Task-ID` header of the request, if it has one. */
  readonly id: string | undefined;
}

const MAX_ENDED = 25;
/** The total number of moves that completed tasks may keep in memory. The latest task is always kept. */
const MAX_MOVES = 100_000;
/** How long an undelivered result is kept for a client that repeats its request without a `User-Task-ID`. */
const UNCLAIMED_MS = 60_000;

export class UserTasks {
  readonly #tasks = new Map<string, UserTask & { endMs?: number }>();
  readonly #clock: Clock;
  readonly #maxActive: number;

  constructor(clock: Clock, maxActive: number) {
    this.#clock = clock;
    this.#maxActive = maxActive;
  }

  get all(): UserTask[] {
    return [...this.#tasks.values()];
  }

  /** Returns the task of an identical earlier request, if there is one. */
  find({ id, url, client, body }: TaskRequest): UserTask | undefined {
    const nowMs = this.#clock.monotonicMs();
    return this.#tasks.values().find((task) => {
      if (task.url !== url || task.client !== client || task.body !== body) return false;
      return id === undefined ? !task.isDelivered && nowMs - (task.endMs ?? nowMs) < UNCLAIMED_MS : task.id === id;
    });
  }

  /**
   * Starts a task. Dry runs and executions have separate limits, so that users who may only request proposals cannot
   * block executions.
   *
   * @throws HttpError if too many tasks are active.
   */
  start({ url, client, body, executes }: TaskRequest, id: string, work: () => Promise<Proposal>): UserTask {
    const active = this.all.filter((one) => one.outcome === undefined && one.executes === executes).length;
    // Strimzi matches this exact sentence.
    if (active >= this.#maxActive)
      throw new HttpError(
        500,
        `There are already ${active} active user tasks, which has reached the servlet capacity.`,
      );
    const settled = work()
      .catch((error: Error) => error)
      .then((outcome) => {
        Object.assign(task, { outcome, endMs: this.#clock.monotonicMs() });
        this.#evict();
      });
    const task = { id, url, client, body, executes, startMs: this.#clock.nowMs(), settled, isDelivered: false };
    this.#tasks.set(id, task);
    return task;
  }

  #evict(): void {
    let moves = 0;
    const ended = this.all.filter(({ outcome }) => outcome !== undefined).reverse();
    for (const [age, { id, outcome }] of ended.entries()) {
      if (!(outcome instanceof Error)) moves += outcome!.moves.length;
      if (age >= MAX_ENDED || (age > 0 && moves > MAX_MOVES)) this.#tasks.delete(id);
    }
  }
}

/**
 * Returns the error message for a client. For an unknown broker, the message includes the name of the Java exception,
 * because Strimzi looks for that name.
 */
export function messageOf(error: Error): string {
  if (!(error instanceof KafkaError)) return 'The rebalancer has failed; see its log';
  return error.code === 'BROKER_NOT_AVAILABLE' ? `IllegalArgumentException: ${error.message}` : error.message;
}
