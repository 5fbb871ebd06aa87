/**
 * The foreign-key join of two tables (KIP-213).
 *
 * Each row of the left table sends a subscription to the task that owns its foreign key. That task responds with the right table's value, at once and after each later change. Both messages carry a hash of the left value, so the left side can discard a response that belongs to an older value.
 */
import { Buffer } from 'node:buffer';
import { byteKeyOf, bytesOf, bytesOfKey, int32Key, keyAfterPrefix } from '../formats/fields.ts';
import { murmur3 } from '../formats/murmur3.ts';
import { Instruction, type Response, type Subscription } from '../formats/subscription.ts';
import type { ByteKey } from '../state/byte-store.ts';
import type { Codec } from '../state/codec.ts';
import type { KeyValueStore } from '../state/key-value-store.ts';
import { entriesOf } from '../state/stored.ts';
import { Backlog } from '../task/backlog.ts';
import { rowOf } from '../task/row.ts';
import type { Operator } from '../task/step.ts';
import type { TaskScope } from '../task/task-scope.ts';
import type { StoreSpec } from '../topology/store-plan.ts';
import type { Mapper } from './stateless.ts';
import type { Joiner } from './stream-join.ts';
import type { TableView } from './table-view.ts';

export interface ForeignKeyJoinSpec {
  readonly isLeft: boolean;
  readonly joiner: Joiner;
  readonly foreignKeyOf: Mapper;
  readonly left: TableView;
  readonly right: TableView;
  readonly subscriptions: StoreSpec;
  readonly primaryKey: (task: TaskScope) => Codec;
  readonly foreignKey: (task: TaskScope) => Codec;
  readonly leftValue: (task: TaskScope) => Codec;
}

const SUPERSEDED = 'the table has a later version of its key';

/** Turns each update of the left table into subscription messages, keyed by foreign key. */
export function subscribe(spec: ForeignKeyJoinSpec, isVersioned: boolean): Operator {
  return (step) => {
    const { task } = step;
    const [primaryKeys, foreignKeys, values] = [spec.primaryKey(task), spec.foreignKey(task), spec.leftValue(task)];
    return (row) => {
      const { key, value, old } = row;
      if (isVersioned && !row.isLatest) return step.drop('superseded', row, SUPERSEDED);
      if (value === null && old === null) return;
      const hash = value === null ? null : murmur3(bytesOf(values.encode(value)));
      const primaryKey = bytesOf(primaryKeys.encode(key));
      const send = (foreignKey: unknown, instruction: number): void => {
        const subscription: Subscription = { instruction, hash, primaryKey, partition: task.partition };
        step.forward(rowOf(foreignKey, subscription, row.timestamp, row.headers));
      };
      const was = old === null ? null : (spec.foreignKeyOf(old, key) ?? null);
      const is = value === null ? null : (spec.foreignKeyOf(value, key) ?? null);
      if (is === null && !spec.isLeft) {
        if (value !== null) step.drop('null-key', row, 'its foreign key is null');
        if (was !== null) send(was, Instruction.deleteAndRespond);
        return;
      }
      const hasMoved = was !== null && (is === null || foreignKeys.encodeKey(was) !== foreignKeys.encodeKey(is));
      if (hasMoved) send(was, Instruction.delete);
      send(is, spec.isLeft || hasMoved ? Instruction.respondAlways : Instruction.respondIfFound);
    };
  };
}

/** Returns the common prefix of all subscriptions to a foreign key. A store key is: size of the foreign key (4 bytes), foreign key, primary key. */
const prefixOf = (foreignKey: ByteKey): ByteKey => int32Key(foreignKey.length) + foreignKey;

export function receiveSubscription(spec: ForeignKeyJoinSpec): Operator {
  return (step) => {
    const [store, foreignKeys] = [step.task.store<KeyValueStore>(spec.subscriptions), spec.foreignKey(step.task)];
    return (row) => {
      const { instruction, primaryKey } = row.value as Subscription;
      const stays = instruction >= Instruction.respondAlways;
      if (row.key !== null)
        store.put(
          prefixOf(foreignKeys.encodeKey(row.key)) + byteKeyOf(primaryKey),
          stays ? row.value : null,
          row.timestamp,
          row.headers,
        );
      step.forward(row);
    };
  };
}

/** Looks up the right table's value for a subscription, and forwards a response that is keyed by the serialized primary key. */
export function respondToSubscription(spec: ForeignKeyJoinSpec): Operator {
  return (step) => {
    const lookUp = spec.right.open(step.task);
    return (row) => {
      const { instruction, hash, primaryKey, partition } = row.value as Subscription;
      if (instruction === Instruction.delete) return;
      const found = row.key === null ? undefined : lookUp(row.key);
      if (instruction === Instruction.respondIfFound && found === undefined) return;
      const response: Response = {
        hash,
        value: instruction === Instruction.deleteAndRespond ? null : (found?.value ?? null),
        partition,
      };
      step.forward(rowOf(primaryKey, response, Math.max(row.timestamp, found?.timestamp ?? -1), row.headers));
    };
  };
}

/** When the right table changes, sends the new value to every left row that has subscribed to its key. */
export function notifySubscribers(spec: ForeignKeyJoinSpec, isVersioned: boolean): Operator {
  return (step) => {
    const [store, foreignKeys] = [step.task.store<KeyValueStore>(spec.subscriptions), spec.foreignKey(step.task)];
    const backlog = Backlog.of(step, step.name);
    return backlog.inOrder(step, (row) => {
      if (isVersioned && !row.isLatest) return step.drop('superseded', row, SUPERSEDED);
      const prefix = prefixOf(foreignKeys.encodeKey(row.key));
      backlog.forEach(step, row, entriesOf(store.bytes, prefix, keyAfterPrefix(prefix)), ([id, stamped]) => {
        const { hash, partition } = store.value.decodeStamped(stamped) as Subscription;
        const response: Response = { hash, value: row.value, partition };
        step.forward(rowOf(bytesOfKey(id.slice(prefix.length)), response, row.timestamp, row.headers));
      });
    });
  };
}

export function resolveResponse(spec: ForeignKeyJoinSpec): Operator {
  return (step) => {
    const [lookUp, values] = [spec.left.open(step.task), spec.leftValue(step.task)];
    const isHashOf = (bytes: Uint8Array | undefined, hash: Uint8Array) =>
      bytes !== undefined && Buffer.compare(murmur3(bytes), hash) === 0;
    return (row) => {
      const { hash, value } = row.value as Response;
      const left = lookUp(row.key);
      // After a migration from Java, a subscription has the hash of the bytes that Java wrote. Our serde may serialize the same value differently, so both the stored bytes and ours are compared.
      const isCurrent =
        left === undefined || hash === null
          ? left === undefined && hash === null
          : isHashOf(left.bytes, hash) || isHashOf(bytesOf(values.encode(left.value)), hash);
      if (!isCurrent)
        return step.drop('superseded', row, 'it responds to an earlier value of its key, and a later response follows');
      const exists = left !== undefined && (value !== null || spec.isLeft);
      step.forward(
        rowOf(row.key, exists ? (spec.joiner(left.value, value, row.key) ?? null) : null, row.timestamp, row.headers),
      );
    };
  };
}
