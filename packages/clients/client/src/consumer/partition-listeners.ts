/**
 * Calls the application's `onAssigned`, `onRevoked` and `onLost` listeners, and tracks which of the calls are still
 * running.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { TopicPartition } from '@skarab/base';
import type { PartitionChange } from '../telemetry/client-events.ts';
import type { ConsumerEvents } from './consumer-config.ts';

/** A running listener call. The consumer waits for the listener until `resolve` is called. */
type ListenerCall = PromiseWithResolvers<void>;

const current = new AsyncLocalStorage<ListenerCall>();

export class PartitionListeners {
  readonly #events: ConsumerEvents;
  readonly #onError: (error: unknown) => void;
  readonly #running = new Map<ListenerCall, PartitionChange>();

  constructor(events: ConsumerEvents, onError: (error: unknown) => void) {
    this.#events = events;
    this.#onError = onError;
  }

  /** Whether the current code was called, directly or indirectly, by a listener that is still running. */
  get isCaller(): boolean {
    const call = current.getStore();
    return call !== undefined && this.#running.has(call);
  }

  /** Calls a listener. Resolves when the listener has finished or has called `close`. Never rejects. */
  notify(change: PartitionChange, partitions: readonly TopicPartition[]): Promise<void> {
    const { onAssigned, onRevoked, onLost } = this.#events;
    const listener = { assigned: onAssigned, revoked: onRevoked, lost: onLost }[change];
    if (listener === undefined) return Promise.resolve();
    const call: ListenerCall = Promise.withResolvers();
    this.#running.set(call, change);
    void current.run(call, async () => {
      try {
        await listener(partitions);
      } catch (error) {
        this.#onError(error);
      }
      this.#running.delete(call);
      call.resolve();
    });
    return call.promise;
  }

  /**
   * If the current code runs inside a listener, stops waiting for that listener. `close` calls this, because a listener
   * that closes its consumer would otherwise deadlock.
   */
  exemptCaller(): void {
    if (this.isCaller) current.getStore()!.resolve();
  }

  /** Resolves when the running calls of `onRevoked` have ended. */
  async finished(): Promise<void> {
    for (const [{ promise }, change] of [...this.#running]) if (change === 'revoked') await promise;
  }
}
