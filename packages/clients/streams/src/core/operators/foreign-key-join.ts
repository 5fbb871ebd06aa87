/**
 * The foreign-key join of two tables (KIP-213).
 *
 * Each row of the left table sends a subscription to the task that owns its foreign key. That task responds with the
 * right table's value, at once and after each later change. Both messages carry a hash of the left value, so the left
 * side can discard a response that belongs to an older value.
 *
 * If a stream looks the result up, it needs every intermediate result, too. Both topics are then sorted by time, and a
 * response is joined with the left value as of its timestamp.
 */
import { Buffer } from 'node:buffer';
import { bytesOf, bytesOfKey, int32Key, keyAfterPrefix, toByteKey } from '../formats/fields.ts';
import { murmur3 } from '../formats/murmur3.ts';
import { Instruction, type Response, type Subscription } from '../formats/subscription.ts';
import type { ByteKey } from '../state/byte-store.ts';
import type { Codec } from '../state/codec.ts';
import type { KeyValueStore } from '../state/key-value-store.ts';
import { scanShortRange } from '../state/state-store.ts';
import { Backlog } from '../task/backlog.ts';
import type { Operator } from '../task/processor-node.ts';
import { createRecord, type StreamRecord } from '../task/stream-record.ts';
import type { TaskContext } from '../task/task-context.ts';
import type { StoreSpec } from '../topology/store-plan.ts';
import { afterCaches } from './after-caches.ts';
import { keepPastValues } from './past-values.ts';
import { forNewRow, forOldRow } from './row-functions.ts';
import type { Mapper } from './stateless.ts';
import type { Joiner } from './stream-join.ts';
import type { ValueGetterSupplier } from './value-getter.ts';

export interface ForeignKeyJoinSpec {
  readonly isLeft: boolean;
  readonly joiner: Joiner;
  readonly foreignKeyOf: Mapper;
  readonly left: ValueGetterSupplier;
  readonly right: ValueGetterSupplier;
  /** The topic of the subscriptions. */
  readonly topic: string;
  readonly subscriptions: StoreSpec;
  readonly primaryKey: (task: TaskContext) => Codec;
  readonly foreignKey: (task: TaskContext) => Codec;
  readonly leftValue: (task: TaskContext) => Codec;
}

const SUPERSEDED = 'the table has a later version of its key';

/** Turns each update of the left table into subscription messages, keyed by foreign key. */
export function subscribe(spec: ForeignKeyJoinSpec, isVersioned: boolean): Operator {
  return (node) => {
    const { task } = node;
    const primaryKeys = spec.primaryKey(task);
    const foreignKeys = spec.foreignKey(task);
    const values = spec.leftValue(task);
    const needsResponse = spec.isLeft || task.isSorted(spec.topic);

    return (record) => {
      const { key, value, old } = record;
      if (isVersioned && !record.isLatest) return node.drop('superseded', record, SUPERSEDED);
      if (value === null && old === null) return;

      const hash = value === null ? null : murmur3(bytesOf(values.encode(value)));
      const primaryKey = bytesOf(primaryKeys.encode(key));
      const send = (foreignKey: unknown, instruction: number): void => {
        const subscription: Subscription = { instruction, hash, primaryKey, partition: task.partition };
        node.forward(createRecord(foreignKey, subscription, record.timestamp, record.headers));
      };

      const was = old === null ? null : forOldRow(node, record, () => spec.foreignKeyOf(old, key) ?? null);
      const is = value === null ? null : forNewRow(node, record, () => spec.foreignKeyOf(value, key) ?? null);
      if (is === null && !spec.isLeft) {
        if (was !== null) send(was, Instruction.deleteAndRespond);
        return;
      }

      const hasMoved = was !== null && (is === null || foreignKeys.encodeKey(was) !== foreignKeys.encodeKey(is));
      if (hasMoved) send(was, Instruction.delete);
      send(is, needsResponse || hasMoved ? Instruction.respondAlways : Instruction.respondIfFound);
    };
  };
}

/**
 * Returns the common prefix of all subscriptions to a foreign key. A store key is: size of the foreign key (4 bytes),
 * foreign key, primary key.
 */
const prefixOf = (foreignKey: ByteKey): ByteKey => int32Key(foreignKey.length) + foreignKey;

export function receiveSubscription(spec: ForeignKeyJoinSpec): Operator {
  return (node) => {
    const store = node.task.store<KeyValueStore>(spec.subscriptions);
    const foreignKeys = spec.foreignKey(node.task);
    return (record) => {
      const { instruction, primaryKey } = record.value as Subscription;
      const stays = instruction >= Instruction.respondAlways;
      if (record.key !== null)
        store.put(
          prefixOf(foreignKeys.encodeKey(record.key)) + toByteKey(primaryKey),
          stays ? record.value : null,
          record.timestamp,
          record.headers,
        );
      node.forward(record);
    };
  };
}

/**
 * Looks up the right table's value for a subscription, and forwards a response that is keyed by the serialized primary
 * key.
 */
export function respondToSubscription(spec: ForeignKeyJoinSpec): Operator {
  return (node) => {
    const lookUp = spec.right.open(node.task);
    return afterCaches(node, (record) => {
      const { instruction, hash, primaryKey, partition } = record.value as Subscription;
      if (instruction === Instruction.delete) return;
      const found = record.key === null ? undefined : lookUp(record.key);
      if (instruction === Instruction.respondIfFound && found === undefined) return;
      const response: Response = {
        hash,
        value: instruction === Instruction.deleteAndRespond ? null : (found?.value ?? null),
        partition,
      };
      node.forward(
        createRecord(primaryKey, response, Math.max(record.timestamp, found?.timestamp ?? -1), record.headers),
      );
    });
  };
}

/** When the right table changes, sends the new value to every left row that has subscribed to its key. */
export function notifySubscribers(spec: ForeignKeyJoinSpec, isVersioned: boolean): Operator {
  return (node) => {
    const store = node.task.store<KeyValueStore>(spec.subscriptions);
    const foreignKeys = spec.foreignKey(node.task);
    const backlog = Backlog.of(node, node.name);
    return backlog.inOrder(node, (record) => {
      if (isVersioned && !record.isLatest) return node.drop('superseded', record, SUPERSEDED);
      const prefix = prefixOf(foreignKeys.encodeKey(record.key));
      backlog.forEach(
        node,
        record,
        scanShortRange(store.bytes, prefix, keyAfterPrefix(prefix)),
        ([id, timestamped]) => {
          const { hash, partition } = store.value.decodeTimestamped(timestamped) as Subscription;
          const response: Response = { hash, value: record.value, partition };
          node.forward(createRecord(bytesOfKey(id.slice(prefix.length)), response, record.timestamp, record.headers));
        },
      );
    });
  };
}

/** Joins a response with the left value. `requestSink` writes to the topic of the subscriptions. */
export function resolveResponse(spec: ForeignKeyJoinSpec, requestSink: Operator): Operator {
  return (node) => {
    const lookUp = spec.left.open(node.task);
    const values = spec.leftValue(node.task);
    const isHashOf = (bytes: Uint8Array | undefined, hash: Uint8Array) =>
      bytes !== undefined && Buffer.compare(murmur3(bytes), hash) === 0;
    const primaryKeys = spec.primaryKey(node.task);
    const sendRequest = requestSink(node);
    const isSorted = node.task.isSorted(spec.topic);
    if (isSorted) keepPastValues(node, spec.left.stores, node.name);
    const highest = isSorted ? node.task.time(`${spec.subscriptions.name}#resolved`) : undefined;

    // A response that is out of order gets the latest value, because its result could otherwise replace a later one.
    const findLeft = ({ key, timestamp }: StreamRecord) => {
      if (highest === undefined || timestamp < highest.ms) return lookUp(key);
      highest.ms = timestamp;
      return lookUp(key, timestamp);
    };

    const foreignKeyOf = (record: StreamRecord, value: unknown): unknown =>
      forOldRow(node, record, () => spec.foreignKeyOf(value, record.key) ?? null);

    // A computed table has no stored bytes. If its serde now writes other bytes, for example with a new schema ID, no
    // response would ever match again. So the row subscribes again, unless its hash differs every time.
    const subscribeAgain = (record: StreamRecord, value: unknown): void => {
      const { key, timestamp, headers } = record;
      const hash = murmur3(bytesOf(values.encode(value)));
      const foreignKey = foreignKeyOf(record, value);
      const latest = lookUp(key);
      if (foreignKey === null || latest === undefined || !isHashOf(bytesOf(values.encode(latest.value)), hash)) return;
      const primaryKey = bytesOf(primaryKeys.encode(key));
      const { partition } = node.task;
      const subscription: Subscription = { instruction: Instruction.respondAlways, hash, primaryKey, partition };
      sendRequest(
        createRecord(foreignKey, subscription, isSorted ? Math.max(timestamp, latest.timestamp) : timestamp, headers),
      );
    };

    return afterCaches(node, (record) => {
      const { hash, value } = record.value as Response;
      const left = findLeft(record);

      // After a migration from Java, a subscription has the hash of the bytes that Java wrote. Our serde may serialize
      // the same value differently. So compare the hash with both the stored bytes and our own serialization.
      const isCurrent =
        left === undefined || hash === null
          ? left === undefined && hash === null
          : isHashOf(left.bytes, hash) || isHashOf(bytesOf(values.encode(left.value)), hash);

      // In an inner join, an update without a match gets no response, so an outdated retraction may be the last one.
      const retracts = !isCurrent && !spec.isLeft && !isSorted && value === null;
      if (retracts && (left === undefined || foreignKeyOf(record, left.value) === null))
        return node.forward(createRecord(record.key, null, record.timestamp, record.headers));
      if (!isCurrent && left !== undefined && (retracts || left.bytes === undefined))
        subscribeAgain(record, left.value);
      // Nothing is lost, because the response to the later value follows.
      if (!isCurrent) return;

      const exists = left !== undefined && (value !== null || spec.isLeft);
      node.forward(
        createRecord(
          record.key,
          exists ? forNewRow(node, record, () => spec.joiner(left.value, value, record.key) ?? null) : null,
          record.timestamp,
          record.headers,
        ),
      );
    });
  };
}
