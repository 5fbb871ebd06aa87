import type { RecordMetadata } from './producer-record.ts';
import type { SendDelivery } from './send-delivery.ts';

interface Sends {
  readonly deliveries: Set<SendDelivery>;
  readonly onAbort: () => void;
}

/**
 * Rejects pending sends when their signals abort. All records with the same signal share one abort listener, because
 * adding a listener to a signal scans its existing listeners.
 */
export class AbortableSends {
  readonly #onAborted: () => void;
  readonly #sends = new Map<AbortSignal, Sends>();

  /** `onAborted` is called after an abort signal has rejected pending sends. */
  constructor(onAborted: () => void) {
    this.#onAborted = onAborted;
  }

  /**
   * Returns the outcome of the delivery.
   *
   * @throws the delivery's error.
   * @throws the signal's abort reason if it aborts first.
   */
  async wait(delivery: SendDelivery, signal: AbortSignal): Promise<RecordMetadata> {
    const sends = this.#sends.get(signal) ?? this.#listen(signal);
    sends.deliveries.add(delivery);
    try {
      return await delivery.promise;
    } finally {
      sends.deliveries.delete(delivery);
      if (sends.deliveries.size === 0) {
        signal.removeEventListener('abort', sends.onAbort);
        this.#sends.delete(signal);
      }
    }
  }

  #listen(signal: AbortSignal): Sends {
    const deliveries = new Set<SendDelivery>();
    const onAbort = (): void => {
      for (const delivery of deliveries) delivery.abandon(signal.reason);
      this.#onAborted();
    };
    const sends = { deliveries, onAbort };
    this.#sends.set(signal, sends);
    signal.addEventListener('abort', onAbort, { once: true });
    return sends;
  }
}
