/** The public types of interactive queries. */
import { KafkaError } from '@skarab/base';
import type { KeyRange, Timestamped, WindowEntry } from '../core/state/store-types.ts';
import type { MemberAddress } from './streams-settings.ts';

/** The options of `Streams.query`. */
export interface QueryOptions {
  /** Whether a standby, or a task that is still restoring, may respond with older state. Default: false. */
  readonly allowStale?: boolean | undefined;
  /**
   * How long to wait for a restoration to finish, or for the group to report which member owns the key. Default: 10
   * seconds.
   */
  readonly timeoutMs?: number | undefined;
  /**
   * How the producers of the store's input have chosen the partition of a key: `murmur2` as in Java, `crc32` as in
   * librdkafka, `fnv1a` as in Sarama, or a function of the serialized key. By default, the member tries these three on
   * the keys that it has.
   */
  readonly partitioner?:
    | 'murmur2'
    | 'crc32'
    | 'fnv1a'
    | ((key: Uint8Array, partitionCount: number) => number)
    | undefined;
}

/**
 * The members that host a key's partition. Only members with an `applicationServer` have an address, and addresses may
 * be one heartbeat out of date.
 */
export interface KeyOwner {
  /** The partition of the key, which is also the partition number of its task. It is -1 for a global table. */
  readonly partition: number;
  /** Whether this member hosts the active task for the key. */
  readonly isLocal: boolean;
  /** The member that hosts the active task for the key. */
  readonly active: MemberAddress | undefined;
  /** The members that host a standby task for the key. */
  readonly standbys: readonly MemberAddress[];
}

/** The queried key belongs to another member. Send the query to `owner.active`. The code is NOT_OWNER. */
export class NotOwnerError extends KafkaError {
  /** Always `NotOwnerError`. */
  override readonly name = 'NotOwnerError';
  /** The members that host the key. */
  readonly owner: KeyOwner;

  /** @internal */
  constructor(store: string, owner: KeyOwner) {
    const { partition, active } = owner;
    const where =
      active === undefined
        ? 'another member (set applicationServer to learn its address)'
        : `${active.host}:${active.port}`;
    super('NOT_OWNER', `partition ${partition} of the store ${store} is at ${where}`, { retriable: true });
    this.owner = owner;
  }
}

/**
 * Reads the committed state of a store. All methods can fail with these errors:
 *
 * - `NotOwnerError` if another member owns the key.
 * - A retriable `KafkaError` with the code STORE_NOT_READY if the store is not ready within the timeout.
 * - A `KafkaError` with the code UNKNOWN_PARTITIONER if another member may have the key, but it is not known which.
 * - `StateError` if the application is closed.
 */
export interface StoreQuery<Key> {
  /** Returns the members that host a key. */
  ownerOf(key: Key): Promise<KeyOwner>;
  /** Returns the members that host each partition, so that you can ask all of them for their `entries`. */
  owners(): Promise<KeyOwner[]>;
}

/** Queries a key-value store or a table. */
export interface KeyValueQuery<Key, Value> extends StoreQuery<Key> {
  /** Returns the value of a key, or undefined if it has none. */
  get(key: Key): Promise<Value | undefined>;
  /**
   * Yields the entries that this member has, one partition after the other. Within a partition, the entries are sorted
   * by their serialized keys.
   */
  entries(range?: KeyRange<Key>): AsyncIterable<[Key, Value]>;
}

/** Queries a store that keeps the history of each key. */
export interface VersionedQuery<Key, Value> extends StoreQuery<Key> {
  /** Returns the version that was valid at the time `asOf`, or the latest version if `asOf` is omitted. */
  get(key: Key, asOf?: number): Promise<Timestamped<Value> | undefined>;
}

/** Queries windows or sessions. */
export interface WindowQuery<Key, Value> extends StoreQuery<Key> {
  /**
   * Returns the key's windows whose start is between `from` and `to`, oldest first. For a session store, it returns the
   * sessions that overlap this range. Both bounds are inclusive. Without bounds, it returns all windows.
   */
  windows(key: Key, from?: number, to?: number): Promise<WindowEntry<Value>[]>;
}
