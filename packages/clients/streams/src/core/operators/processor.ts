/**
 * The operator behind `process` and `processValues`, Skarab's form of the Processor API. It runs a user function with
 * state stores and timers.
 */
import { StateError } from '@skarab/base';
import { timeKey } from '../formats/fields.ts';
import type { ByteKey } from '../state/byte-store.ts';
import { KeyValueStore } from '../state/key-value-store.ts';
import { createReader, keyValueReader, versionedReader, windowReader } from '../state/store-reader.ts';
import type { KeyValueWriter, SessionWriter, VersionedWriter, WindowWriter } from '../state/store-types.ts';
import { VersionedStore } from '../state/versioned-store.ts';
import type { WindowStore } from '../state/window-store.ts';
import { Backlog } from '../task/backlog.ts';
import type { Operator, ProcessorNode } from '../task/processor-node.ts';
import { createRecord, NO_HEADERS, type StreamRecord } from '../task/stream-record.ts';
import type { TaskContext, Timer } from '../task/task-context.ts';
import type { Header } from '../task/task-ports.ts';
import type { StoreSpec } from '../topology/store-plan.ts';
import { keepPastValues } from './past-values.ts';
import { type Pair, requireIterable, requireKeyValue } from './stateless.ts';

interface Result extends Pair {
  readonly timestamp?: number | undefined;
  readonly headers?: readonly Header[] | undefined;
}

export interface ProcessorSpec {
  /** The state stores. Each is keyed by the property name that the user function uses to access it. */
  readonly stores: Readonly<Record<string, { readonly spec: StoreSpec; readonly isReadOnly: boolean }>>;
  readonly process: (value: unknown, context: object) => Iterable<unknown> | undefined;
  /**
   * True for `processValues`, whose function yields values. False for `process`, whose function yields whole records.
   */
  readonly keepsKey: boolean;
  readonly timers: readonly (Omit<Timer, 'fire'> & {
    readonly run: (context: object) => Iterable<unknown> | undefined;
  })[];
}

/** Holds the timestamp of the record or timer that the processor is handling. Store writes use it. */
interface Current {
  timestamp: number;
}

export function processor(spec: ProcessorSpec): Operator {
  return (node) => {
    const { task } = node;
    const current: Current = { timestamp: 0 };
    const stores = Object.fromEntries(
      Object.entries(spec.stores).map(([alias, store]) => [
        alias,
        store.isReadOnly
          ? createReader(
              task.store(store.spec),
              () => task.streamTimeMs,
              () => current.timestamp,
            )
          : createWriter(node, store.spec, current),
      ]),
    );

    const tables = Object.values(spec.stores).flatMap((store) => (store.isReadOnly ? [store.spec] : []));
    keepPastValues(node, tables, node.name);

    const createContext = ({ key, timestamp, headers }: StreamRecord): object => {
      current.timestamp = timestamp;
      const context = Object.create(stores);
      context.key = key;
      context.timestamp = timestamp;
      context.headers = headers;
      context.streamTime = task.streamTimeMs;
      context.topic = task.recordContext.topic;
      context.partition = task.partition;
      context.offset = task.recordContext.offset;
      return context;
    };

    // All `process` nodes use the same backlog, because any two of them may share a store. As a result, no `process`
    // node runs while a timer still has results to forward.
    const backlog = Backlog.of(node, 'of processors');
    const timers = spec.timers.map(({ everyMs, by, run }): Timer => {
      const receive = (record: StreamRecord): void =>
        backlog.forEach(node, record, requireIterable(run(createContext(record)) ?? []), (result) =>
          node.forwardOneOfMany(toStreamRecord(task, result as Result, record)),
        );
      const fire = backlog.inOrder(node, node.guard(receive));
      return { everyMs, by, fire: (timeMs) => fire(createRecord(null, null, Math.floor(timeMs), NO_HEADERS)) };
    });
    task.timers.unshift(...timers);

    return backlog.inOrder(node, (record) => {
      for (const result of requireIterable(spec.process(record.value, createContext(record)) ?? []))
        node.forwardOneOfMany(
          spec.keepsKey
            ? createRecord(record.key, result ?? null, record.timestamp, record.headers)
            : toStreamRecord(task, result as Result, record),
        );
    });
  };
}

function toStreamRecord(task: TaskContext, result: Result, cause: StreamRecord): StreamRecord {
  const { key, value, timestamp = cause.timestamp, headers = cause.headers } = requireKeyValue(result);
  requireTimestamp(timestamp);
  if (task.hasChangelogs) task.limits.checkTimestamp(timestamp);
  return createRecord(key ?? null, value ?? null, timestamp, headers);
}

function requireTimestamp(timeMs: number): number {
  if (Number.isSafeInteger(timeMs) && timeMs >= 0) return timeMs;
  throw new RangeError(`a time must be whole milliseconds since the epoch, not ${timeMs}`);
}

/**
 * Rejects a store write from outside the user function, such as from a callback. Such a write could happen during a
 * commit, and be only partly committed.
 */
function checkWorking({ isWorking }: TaskContext): void {
  if (!isWorking)
    throw new StateError(
      'a store can be changed only while its function runs: use mapAsync, and store its result in the next operation',
    );
}

function createWriter(node: ProcessorNode, spec: StoreSpec, current: Current): object {
  const store = node.task.store<KeyValueStore | VersionedStore | WindowStore>(spec);
  store.users.push({
    get limitMs() {
      return node.task.retentionLimitMs;
    },
  });
  if (store instanceof KeyValueStore) return keyValueWriter(node.task, store, current);
  return store instanceof VersionedStore ? versionedWriter(node, store, current) : windowWriter(node, store, current);
}

function keyValueWriter(task: TaskContext, store: KeyValueStore, current: Current): KeyValueWriter<unknown, unknown> {
  if (store.ttlMs !== undefined)
    task.shared(`sweep ${store.plan.name}`, () =>
      task.sweeps.unshift(() => {
        for (const [id] of store.sweep(task.streamTimeMs)) store.put(id, null, task.streamTimeMs);
      }),
    );
  const put = (key: unknown, value: unknown): void => {
    checkWorking(task);
    store.put(store.idOf(key), value, current.timestamp);
  };
  return {
    ...keyValueReader(store, () => task.streamTimeMs),
    set: put,
    delete: (key) => put(key, null),
  };
}

function versionedWriter(
  node: ProcessorNode,
  store: VersionedStore,
  current: Current,
): VersionedWriter<unknown, unknown> {
  return {
    ...versionedReader(store),
    set(key, value, timestamp = current.timestamp) {
      checkWorking(node.task);
      node.task.limits.checkTimestamp(requireTimestamp(timestamp));
      const id = store.idOf(key);
      const timestamped = value === null ? null : store.value.encodeTimestamped(value, timestamp);
      const isTaken = store.write(id, timestamped, timestamp) !== 'expired';
      store.log(id, timestamped, timestamp);
      if (!isTaken)
        node.task.drop(node.name, 'expired', timestamp, `it is older than the history of ${store.plan.name}`);
      return isTaken;
    },
  };
}

function windowWriter(
  node: ProcessorNode,
  store: WindowStore,
  current: Current,
): WindowWriter<unknown, unknown> | SessionWriter<unknown, unknown> {
  const put = (id: ByteKey, value: unknown): void => {
    checkWorking(node.task);
    const { timestamp } = current;
    const timestamped = value === null ? null : store.value.encodeTimestamped(value, timestamp);
    store.checkSize(id.length + (timestamped?.length ?? 0));
    store.log(id, timestamped, timestamp);
    if (timestamped === null || store.timeOf(id) >= store.liveFromMs) store.write(id, timestamped, timestamp, true);
    else
      node.task.drop(node.name, 'expired', timestamp, `its window is older than the retention of ${store.plan.name}`);
    store.expire();
  };

  const idAt = (key: unknown, timeMs: number, tail?: ByteKey) =>
    store.idAt(store.key.encodeKey(key), requireTimestamp(timeMs), tail);
  const reader = windowReader(store);
  if (store.plan.layout.kind === 'session')
    return {
      ...reader,
      set: (key: unknown, { start, end }: { start: number; end: number }, value: unknown) =>
        put(idAt(key, end, timeKey(requireTimestamp(start))), value),
    };

  return {
    ...reader,
    get: (key: unknown, start: number) => store.value.decodeTimestamped(store.read(idAt(key, start))) ?? undefined,
    set: (key: unknown, start: number, value: unknown) => put(idAt(key, start), value),
  };
}
