/** The operator behind `process` and `processValues`, Skarab's form of the Processor API. It runs a user function with state stores and timers. */
import { StateError } from '@skarab/base';
import { timeKey } from '../formats/fields.ts';
import type { ByteKey } from '../state/byte-store.ts';
import { KeyValueStore } from '../state/key-value-store.ts';
import { keyValueReader, readerOf, versionedReader, windowReader } from '../state/store-reader.ts';
import type { KeyValueWriter, SessionWriter, VersionedWriter, WindowWriter } from '../state/store-types.ts';
import { VersionedStore } from '../state/versioned-store.ts';
import type { WindowStore } from '../state/window-store.ts';
import { Backlog } from '../task/backlog.ts';
import { NO_HEADERS, type Row, rowOf } from '../task/row.ts';
import type { Operator, Step } from '../task/step.ts';
import type { Header } from '../task/task-ports.ts';
import type { TaskScope, Timer } from '../task/task-scope.ts';
import type { StoreSpec } from '../topology/store-plan.ts';
import { checkedPair, checkedResults, type Pair } from './stateless.ts';

interface Result extends Pair {
  readonly timestamp?: number | undefined;
  readonly headers?: readonly Header[] | undefined;
}

export interface ProcessorSpec {
  /** The state stores, keyed by the property name under which the user function receives each. */
  readonly stores: Readonly<Record<string, { readonly spec: StoreSpec; readonly isReadOnly: boolean }>>;
  readonly process: (value: unknown, context: object) => Iterable<unknown> | undefined;
  /** True for `processValues`, whose function yields values. False for `process`, whose function yields whole records. */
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
  return (step) => {
    const { task } = step;
    const current: Current = { timestamp: 0 };
    const stores = Object.fromEntries(
      Object.entries(spec.stores).map(([alias, store]) => [
        alias,
        store.isReadOnly
          ? readerOf(task.store(store.spec), () => task.streamTimeMs)
          : writerOf(step, store.spec, current),
      ]),
    );

    const contextOf = ({ key, timestamp, headers }: Row): object => {
      current.timestamp = timestamp;
      const context = Object.create(stores);
      context.key = key;
      context.timestamp = timestamp;
      context.headers = headers;
      context.streamTime = task.streamTimeMs;
      context.topic = task.origin.topic;
      context.partition = task.partition;
      context.offset = task.origin.offset;
      return context;
    };

    // Any two `process` nodes may share a store, so they all use one backlog: none runs while a timer has results left to forward.
    const backlog = Backlog.of(step, 'of processors');
    const timers = spec.timers.map(({ everyMs, by, run }): Timer => {
      const receive = (row: Row): void =>
        backlog.forEach(step, row, checkedResults(run(contextOf(row)) ?? []), (result) =>
          step.forward(resultRow(result as Result, row)),
        );
      const fire = backlog.inOrder(step, step.guard(receive));
      return { everyMs, by, fire: (timeMs) => fire(rowOf(null, null, Math.floor(timeMs), NO_HEADERS)) };
    });
    task.timers.unshift(...timers);

    return backlog.inOrder(step, (row) => {
      for (const result of checkedResults(spec.process(row.value, contextOf(row)) ?? []))
        step.forward(
          spec.keepsKey ? rowOf(row.key, result ?? null, row.timestamp, row.headers) : resultRow(result as Result, row),
        );
    });
  };
}

function resultRow(result: Result, cause: Row): Row {
  const { key, value, timestamp = cause.timestamp, headers = cause.headers } = checkedPair(result);
  return rowOf(key ?? null, value ?? null, checkedTime(timestamp), headers);
}

function checkedTime(timeMs: number): number {
  if (Number.isSafeInteger(timeMs) && timeMs >= 0) return timeMs;
  throw new RangeError(`a time must be whole milliseconds since the epoch, not ${timeMs}`);
}

/** Rejects a store write from outside the user function, such as from a callback. Such a write could happen during a commit, and be only partly committed. */
function checkWorking({ isWorking }: TaskScope): void {
  if (!isWorking)
    throw new StateError(
      'a store can be changed only while its function runs: use mapAsync, and store its result in the next step',
    );
}

function writerOf(step: Step, spec: StoreSpec, current: Current): object {
  const store = step.task.store<KeyValueStore | VersionedStore | WindowStore>(spec);
  if (store instanceof KeyValueStore) return keyValueWriter(step.task, store, current);
  return store instanceof VersionedStore ? versionedWriter(step, store, current) : windowWriter(step, store, current);
}

function keyValueWriter(task: TaskScope, store: KeyValueStore, current: Current): KeyValueWriter<unknown, unknown> {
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

function versionedWriter(step: Step, store: VersionedStore, current: Current): VersionedWriter<unknown, unknown> {
  return {
    ...versionedReader(store),
    set(key, value, timestamp = current.timestamp) {
      checkWorking(step.task);
      const id = store.idOf(key);
      const stamped = value === null ? null : store.value.encodeStamped(value, timestamp);
      const isTaken = store.write(id, stamped, checkedTime(timestamp)) !== 'expired';
      store.log(id, stamped, timestamp);
      if (!isTaken)
        step.task.drop(step.name, 'expired', timestamp, `it is older than the history of ${store.plan.name}`);
      return isTaken;
    },
  };
}

function windowWriter(
  step: Step,
  store: WindowStore,
  current: Current,
): WindowWriter<unknown, unknown> | SessionWriter<unknown, unknown> {
  const put = (id: ByteKey, value: unknown): void => {
    checkWorking(step.task);
    const { timestamp } = current;
    const stamped = value === null ? null : store.value.encodeStamped(value, timestamp);
    store.log(id, stamped, timestamp);
    if (stamped === null || store.timeOf(id) >= store.liveFromMs) store.write(id, stamped, timestamp, true);
    else
      step.task.drop(step.name, 'expired', timestamp, `its window is older than the retention of ${store.plan.name}`);
    store.expire();
  };
  const idAt = (key: unknown, timeMs: number, tail?: ByteKey) =>
    store.idAt(store.key.encodeKey(key), checkedTime(timeMs), tail);
  const reader = windowReader(store);
  if (store.plan.layout.kind === 'session')
    return {
      ...reader,
      set: (key: unknown, { start, end }: { start: number; end: number }, value: unknown) =>
        put(idAt(key, end, timeKey(checkedTime(start))), value),
    };
  return {
    ...reader,
    get: (key: unknown, start: number) => store.value.decodeStamped(store.read(idAt(key, start))) ?? undefined,
    set: (key: unknown, start: number, value: unknown) => put(idAt(key, start), value),
  };
}
