/**
 * Value getters, which joins use to look up a key's current value in a table. A getter reads the table's store, or
 * computes the value from the stores of upstream tables.
 */
import { timestampOf, withoutTimestamp } from '../formats/fields.ts';
import { KeyValueStore } from '../state/key-value-store.ts';
import type { TableStore } from '../state/state-store.ts';
import { VersionedStore } from '../state/versioned-store.ts';
import type { TaskContext } from '../task/task-context.ts';
import type { StoreSpec } from '../topology/store-plan.ts';

export interface ValueAndTimestamp {
  /** The deserialized value, which is never null. */
  readonly value: unknown;
  readonly timestamp: number;
  /** The serialized value. It is set only if the value was read directly from a store. */
  readonly bytes?: Uint8Array;
}

/** Looks up a key in a table. A table that keeps no earlier values ignores `asOfMs`, and returns its latest value. */
export type ValueGetter = (key: unknown, asOfMs?: number) => ValueAndTimestamp | undefined;

export interface ValueGetterSupplier {
  readonly stores: readonly StoreSpec[];
  /** With `seesExpired`, a key whose TTL has passed is still found until its tombstone has been sent. */
  open(task: TaskContext, seesExpired?: boolean): ValueGetter;
}

export function storeValueGetter(spec: StoreSpec): ValueGetterSupplier {
  return {
    stores: [spec],
    open(task, seesExpired) {
      const store = task.store<TableStore>(spec);
      return (key, asOfMs = Number.POSITIVE_INFINITY) => {
        const id = store.idOf(key);
        let timestamped: Uint8Array | undefined;
        if (store instanceof KeyValueStore)
          timestamped = store.readLive(id, seesExpired ? -1 : task.streamTimeMs, asOfMs);
        else timestamped = store instanceof VersionedStore ? store.readAsOf(id, asOfMs) : store.read(id);
        if (timestamped === undefined) return undefined;
        const bytes = withoutTimestamp(timestamped);
        const value = store.value.decode(bytes) ?? null;
        const timestamp = spec.layout.kind === 'session' ? (key as { end: number }).end : timestampOf(timestamped);
        return value === null ? undefined : { value, timestamp, bytes };
      };
    },
  };
}

/**
 * Returns the value getter of a table without a store, which applies `compute` to the parent table's value. A null
 * result means that the key is absent.
 */
export function computedValueGetter(
  parent: ValueGetterSupplier,
  compute: (value: unknown, key: unknown) => unknown,
): ValueGetterSupplier {
  return {
    stores: parent.stores,
    open(task, seesExpired) {
      const lookUp = parent.open(task, seesExpired);
      return (key, asOfMs) => {
        const found = lookUp(key, asOfMs);
        const value = found === undefined ? null : compute(found.value, key);
        return value === null ? undefined : { value, timestamp: found!.timestamp };
      };
    },
  };
}
