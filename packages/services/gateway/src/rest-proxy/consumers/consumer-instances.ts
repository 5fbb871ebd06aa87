/**
 * The consumer instances of this node, by group and name. An instance that receives no requests for a while is closed.
 */
import type { Clock, Logger, Timer } from '@skarab/base';
import { ANONYMOUS_CALLER } from '@skarab/http';
import { formatPrincipal } from '@skarab/security';
import { RestError } from '../../requests/rest-error.ts';
import type { ConsumerInstance } from './consumer-instance.ts';

interface Entry {
  readonly instance: ConsumerInstance;
  /** The principal that has created the instance. No other caller may use it. */
  readonly owner: string;
  /** The number of pending requests. */
  uses: number;
  usedMs: number;
}

export interface InstancesOptions {
  readonly idleMs: number;
  readonly maxInstances: number;
  readonly clock: Clock;
  readonly logger: Logger;
}

export interface InstanceName {
  readonly group: string;
  readonly name: string;
}

/**
 * The fraction of `maxInstances` that one caller may have. Anonymous callers cannot be distinguished, so they are
 * exempt.
 */
const MAX_SHARE = 0.25;
const ANONYMOUS_PRINCIPAL = formatPrincipal(ANONYMOUS_CALLER.principal);

export class ConsumerInstances {
  readonly #options: InstancesOptions;
  readonly #entries = new Map<string, Entry>();
  #timer: Timer | undefined;

  constructor(options: InstancesOptions) {
    this.#options = options;
  }

  get count(): number {
    return this.#entries.size;
  }

  /**
   * @throws RestError 40902 if the name is taken.
   * @throws RestError 503 if there are too many instances, in total or of this caller.
   */
  add(name: InstanceName, owner: string, create: () => ConsumerInstance): void {
    const key = keyOf(name);
    if (this.#entries.has(key))
      throw new RestError(40902, 'Consumer with specified consumer ID already exists in the specified consumer group.');
    const { maxInstances } = this.#options;
    const isFull = this.#entries.size >= maxInstances;
    if (isFull || (owner !== ANONYMOUS_PRINCIPAL && this.#countOf(owner) >= maxInstances * MAX_SHARE))
      throw new RestError(
        503,
        `${isFull ? 'The gateway has' : 'You have'} too many consumer instances: delete those that are not needed`,
      );
    this.#entries.set(key, { instance: create(), owner, uses: 0, usedMs: this.#options.clock.monotonicMs() });
    this.#timer ??= this.#startTimer();
  }

  /**
   * Calls `work` with an instance, which does not expire in the meantime.
   *
   * @throws RestError 40403 if the instance does not exist or belongs to another caller.
   * @throws any error of `work`.
   */
  async use<Result>(
    name: InstanceName,
    owner: string,
    work: (instance: ConsumerInstance) => Promise<Result>,
  ): Promise<Result> {
    const entry = this.#find(name, owner);
    entry.uses++;
    try {
      return await work(entry.instance);
    } finally {
      entry.uses--;
      entry.usedMs = this.#options.clock.monotonicMs();
    }
  }

  /**
   * Closes and removes an instance.
   *
   * @throws RestError 40403 if it does not exist or belongs to another caller.
   */
  async delete(name: InstanceName, owner: string): Promise<void> {
    const { instance } = this.#find(name, owner);
    this.#entries.delete(keyOf(name));
    await instance.close();
  }

  async close(): Promise<void> {
    this.#timer?.cancel();
    const entries = [...this.#entries.values()];
    this.#entries.clear();
    await Promise.all(entries.map(({ instance }) => this.#close(instance)));
  }

  #countOf(owner: string): number {
    let count = 0;
    for (const entry of this.#entries.values()) if (entry.owner === owner) count++;
    return count;
  }

  #find(name: InstanceName, owner: string): Entry {
    const entry = this.#entries.get(keyOf(name));
    if (entry === undefined || entry.owner !== owner) throw new RestError(40403, 'Consumer instance not found.');
    return entry;
  }

  #startTimer(): Timer {
    const { clock, idleMs, logger } = this.#options;
    return clock.after(Math.max(1, idleMs / 4), () => {
      const idleSinceMs = clock.monotonicMs() - idleMs;
      for (const [key, { instance, uses, usedMs }] of this.#entries) {
        if (uses > 0 || usedMs > idleSinceMs) continue;
        this.#entries.delete(key);
        logger.info({ instance: key }, 'closing idle consumer instance');
        void this.#close(instance);
      }
      this.#timer = this.#entries.size === 0 ? undefined : this.#startTimer();
    });
  }

  async #close(instance: ConsumerInstance): Promise<void> {
    try {
      await instance.close();
    } catch (error) {
      this.#options.logger.warn({ error: String(error) }, 'cannot close consumer instance');
    }
  }
}

function keyOf({ group, name }: InstanceName): string {
  return JSON.stringify([group, name]);
}
