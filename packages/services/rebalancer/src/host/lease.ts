/**
 * The lease that lets only one rebalancer of a cluster execute at a time.
 *
 * Two executors would overwrite each other's throttles and reassignments. So the holder stops sending requests before
 * anyone else may take over. Each process measures time on its own monotonic clock, so the clocks need not agree.
 *
 * For example, with the default period of 20 seconds, the holder renews the lease every 5 seconds. If its last renewal
 * was at second 0, it must renew again before sending a request after second 10, and every request times out by
 * second 18. Another rebalancer takes the lease only after it has seen no renewal for 20 seconds.
 */
import { KafkaError, sleep } from '@skarab/base';
import type { ExecutionStatus } from '../core/execution/status.ts';
import { RebalanceError } from '../core/rebalance-error.ts';
import type { HostContext } from './context.ts';
import type { StateStore } from './state-store.ts';

interface LeaseRecord {
  /** The `writer` ID of the holder's state store, or null after a release. */
  readonly holder: string | null;
  readonly periodMs: number;
  /**
   * When the record was written, in milliseconds since the epoch. It is only used for a hint in the status, because
   * clocks can differ.
   */
  readonly writtenMs: number;
  /** The holder's latest progress, so that other rebalancers can report it. */
  readonly status?: ExecutionStatus | undefined;
}

/** What a lease and its holder need of the state store. */
export type LeaseStore = Pick<
  StateStore,
  'writer' | 'isUsable' | 'get' | 'versionOf' | 'refresh' | 'put' | 'deleteObsolete'
>;
type LeaseContext = Pick<HostContext, 'clock' | 'logger' | 'onLeaseWait'>;

const NAME = 'lease';

export const busy = (): RebalanceError =>
  new RebalanceError('BUSY', 'Another execution is starting or running. Wait for its end, or stop it');

/** Returns the progress that the holder of the lease has last published. */
export function publishedStatus(store: LeaseStore): ExecutionStatus | undefined {
  return store.get<LeaseRecord>(NAME)?.status;
}

/** Returns whether the lease has no holder, or its holder seems to have crashed. */
export function seemsAbandoned(store: LeaseStore, nowMs: number): boolean {
  const lease = store.get<LeaseRecord>(NAME);
  return lease === undefined || lease.holder === null || nowMs - lease.writtenMs > lease.periodMs;
}

export class Lease {
  /** The execution status to publish with the next renewal. */
  status: ExecutionStatus | undefined;
  readonly store: LeaseStore;
  readonly #context: LeaseContext;
  readonly #periodMs: number;
  readonly #released = new AbortController();
  #renewedMs = Number.NEGATIVE_INFINITY;
  #renewals: Promise<void> = Promise.resolve();

  /**
   * Acquires the lease. If it has a holder, this waits until the holder renews it, releases it, or lets it expire.
   *
   * @throws RebalanceError BUSY if it was renewed.
   * @throws KafkaError
   */
  static async acquire(
    context: LeaseContext,
    store: LeaseStore,
    periodMs: number,
    signal: AbortSignal,
  ): Promise<Lease> {
    const { clock } = context;
    await store.refresh();
    const version = store.versionOf(NAME);
    const seen = store.get<LeaseRecord>(NAME);
    const isFree = (): boolean => (store.get<LeaseRecord>(NAME)?.holder ?? null) === null;
    const endMs = clock.monotonicMs() + (seen?.periodMs ?? 0);
    if (!isFree()) context.onLeaseWait?.(seen!.periodMs);
    while (!isFree() && store.versionOf(NAME) === version && clock.monotonicMs() < endMs) {
      await sleep(clock, Math.min(100, periodMs / 10), signal);
      signal.throwIfAborted();
    }
    const lease = new Lease(context, store, periodMs);
    await lease.#write(store.writer, () => {
      if (!isFree() && store.versionOf(NAME) !== version) throw busy();
    });
    lease.#renewals = lease.#keep();
    return lease;
  }

  private constructor(context: LeaseContext, store: LeaseStore, periodMs: number) {
    this.#context = context;
    this.store = store;
    this.#periodMs = periodMs;
    // Keep the previous holder's progress until this one has its own.
    this.status = publishedStatus(store);
  }

  /** Whether another rebalancer has taken the lease, or the state store has failed permanently. */
  get isLost(): boolean {
    return !this.store.isUsable || this.store.get<LeaseRecord>(NAME)?.holder !== this.store.writer;
  }

  /**
   * Confirms that the lease is still held, and renews it if necessary. Resolves with the timeout to use for the next
   * request, in milliseconds.
   *
   * @throws KafkaError if the lease is lost or cannot be renewed.
   */
  async confirm(): Promise<number> {
    if (this.#context.clock.monotonicMs() - this.#renewedMs >= this.#periodMs / 2) await this.#renew();
    this.#check();
    const leftMs = this.#renewedMs + this.#periodMs * 0.9 - this.#context.clock.monotonicMs();
    if (leftMs <= 0) throw new KafkaError('STATE_UNAVAILABLE', 'The lease is renewed too slowly', { retriable: true });
    return leftMs;
  }

  /**
   * Like `confirm`, but without a renewal. It is only for taking moves back, which must work while the state topic is
   * not writable. That does no harm even if another rebalancer has taken over unnoticed.
   *
   * @throws KafkaError if another rebalancer is known to have taken the lease.
   */
  confirmWithoutRenewal(): number {
    if (this.store.isUsable) this.#check();
    return this.#periodMs;
  }

  /**
   * Writes a value to the state store, unless the lease has been lost.
   *
   * @throws KafkaError
   */
  put(name: string, value: unknown): Promise<void> {
    return this.store.put(name, value, () => this.#check());
  }

  /** Releases the lease, so that others can take it at once. It never rejects, because the lease expires anyway. */
  async release(): Promise<void> {
    this.#released.abort();
    await this.#renewals;
    await this.#write(null, () => this.#check()).catch(() => {});
  }

  async #keep(): Promise<void> {
    const { clock, logger } = this.#context;
    const { signal } = this.#released;
    for (;;) {
      await sleep(clock, this.#periodMs / 4, signal);
      if (signal.aborted || this.isLost) return;
      await this.#renew().catch((error: unknown) => logger.warn({ error: String(error) }, 'Cannot renew the lease'));
    }
  }

  #renew(): Promise<void> {
    return this.#write(this.store.writer, () => this.#check());
  }

  async #write(holder: string | null, check: () => void): Promise<void> {
    let sentMs = 0;
    const writtenMs = this.#context.clock.nowMs();
    const record: LeaseRecord = { holder, periodMs: this.#periodMs, writtenMs, status: this.status };
    await this.store.put(NAME, record, () => {
      check();
      sentMs = this.#context.clock.monotonicMs();
    });
    this.#renewedMs = sentMs;
  }

  #check(): void {
    if (this.isLost) throw new KafkaError('LEASE_LOST', 'Another rebalancer has taken over the execution');
  }
}
