/** Joins each record of a stream with the value that a table or a global table has for it. */
import { readBuffered, writeBuffered } from '../formats/buffered-record.ts';
import { bytesOf, int32Key, timeKey } from '../formats/fields.ts';
import { DueEntries } from '../state/due-entries.ts';
import { type Receiver, rowOf } from '../task/row.ts';
import type { Operator, Step } from '../task/step.ts';
import type { StoreSpec } from '../topology/store-plan.ts';
import type { Mapper } from './stateless.ts';
import type { Joiner } from './stream-join.ts';
import type { TableView } from './table-view.ts';

interface Grace {
  readonly store: StoreSpec;
  readonly graceMs: number;
  readonly idleMs: number | undefined;
}

export interface LookupJoinSpec {
  readonly view: TableView;
  readonly joiner: Joiner;
  readonly isLeft: boolean;
  /** Selects the key to look up in the table. Default: the record's key. */
  readonly keyOf?: Mapper | undefined;
  readonly grace?: Grace | undefined;
}

export function lookupJoin({ view, joiner, isLeft, keyOf, grace }: LookupJoinSpec): Operator {
  return (step) => {
    const lookUp = view.open(step.task);
    const join: Receiver = (row) => {
      const { key, value, timestamp } = row;
      if (value === null) return step.drop('null-value', row, 'its value is null');
      const tableKey = keyOf === undefined ? key : (keyOf(value, key) ?? null);
      if (tableKey === null && !isLeft) return step.drop('null-key', row, 'the key to look up is null');
      const found = tableKey === null ? undefined : lookUp(tableKey, timestamp);
      if (found !== undefined || isLeft)
        step.forward(rowOf(key, joiner(value, found?.value ?? null, key) ?? null, timestamp, row.headers));
    };
    return grace === undefined ? join : delayed(step, grace, join);
  };
}

/** Buffers stream records for the grace period before joining them, so that the join sees table updates that arrive late. A buffer key is: the byte 0, timestamp (8 bytes), record key, sequence number (4 bytes). */
function delayed(step: Step, { store: spec, graceMs, idleMs }: Grace, join: Receiver): Receiver {
  const { task } = step;
  const store = task.store(spec);
  const due = new DueEntries(store.bytes, '\0', 0);
  const time = task.time(`${spec.name}#0`);
  let counter = 0;

  const joinDue = (): boolean => {
    for (const [id, buffered] of due.take(time.ms - graceMs)) {
      const { topic, offset, timestamp, headers, value } = readBuffered(buffered);
      step.resume({ topic, offset, record: undefined }, { timestamp, headers }, () =>
        join(rowOf(store.key.decodeKey(id.slice(9, -4)), store.value.decode(value!), timestamp, headers)),
      );
      store.bytes.put(id, null);
      store.send(id, null, Math.floor(task.nowMs));
    }
    return due.mayHaveDue(time.ms - graceMs);
  };
  if (idleMs !== undefined) task.idleTimes.unshift({ afterMs: idleMs, time, onAdvanced: () => task.start(joinDue) });

  return (row) => {
    const { timestamp, headers } = row;
    if (row.key === null || row.value === null || timestamp < time.ms - graceMs) return join(row);
    const prefix = `\0${timeKey(timestamp)}${store.key.encodeKey(row.key)}`;
    const value = bytesOf(store.value.encode(row.value));
    do counter = (counter + 1) & 0x7fff_ffff;
    while (store.bytes.get(prefix + int32Key(counter)) !== undefined);
    const { topic, offset } = task.origin;
    const buffered = writeBuffered({
      timestamp,
      offset,
      topic,
      partition: task.partition,
      headers,
      prior: null,
      old: null,
      value,
      bufferTime: 0,
    });
    store.bytes.put(prefix + int32Key(counter), buffered);
    store.send(prefix + int32Key(counter), buffered, Math.floor(task.nowMs));
    time.ms = Math.max(time.ms, timestamp);
    due.notice(timestamp);
    task.start(joinDue);
  };
}
