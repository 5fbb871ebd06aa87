/**
 * A copy of a broker's storage at one moment. Other brokers can start from this copy. They recover its files as they
 * would after a crash.
 */
import type { MemoryStorage } from '@skarab/storage';

const storages = new WeakMap<BrokerSnapshot, MemoryStorage>();

/** Returned by `broker.snapshot()`, for `startBroker({ from })`. */
export class BrokerSnapshot {
  /** When the snapshot was taken, by the system's clock. */
  readonly takenAt = new Date();
}

export function takeSnapshot(storage: MemoryStorage): BrokerSnapshot {
  const snapshot = new BrokerSnapshot();
  storages.set(snapshot, storage.copy());
  return snapshot;
}

/**
 * Returns a new storage with the content of the snapshot.
 *
 * @throws TypeError if `snapshot` was not returned by `broker.snapshot()`.
 */
export function storageOf(snapshot: BrokerSnapshot): MemoryStorage {
  const storage = storages.get(snapshot);
  if (storage === undefined) throw new TypeError("'from' must be the result of broker.snapshot() in the same process");
  return storage.copy();
}
