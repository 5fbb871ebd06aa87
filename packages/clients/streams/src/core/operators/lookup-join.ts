/** Joins each stream record with the matching value from a table or a global table. */
import { readBuffered, writeBuffered } from '../formats/buffered-record.ts';
import { bytesOf, bytesOfKey, int32Key, timeAt, timeKey } from '../formats/fields.ts';
import { DueEntries } from '../state/due-entries.ts';
import type { EventTime } from '../task/event-time.ts';
import type { Operator, ProcessorNode } from '../task/processor-node.ts';
import { createRecord, type RecordHandler, storedContext } from '../task/stream-record.ts';
import type { StoreSpec } from '../topology/store-plan.ts';
import { keepPastValues } from './past-values.ts';
import type { Mapper } from './stateless.ts';
import type { Joiner } from './stream-join.ts';
import type { ValueGetterSupplier } from './value-getter.ts';

interface Grace {
  readonly store: StoreSpec;
  readonly graceMs: number;
  readonly idleMs: number | undefined;
}

export interface LookupJoinSpec {
  readonly valueGetter: ValueGetterSupplier;
  readonly joiner: Joiner;
  readonly isLeft: boolean;
  /** Selects the key to look up in the table. Default: the record's key. */
  readonly keyOf?: Mapper | undefined;
  readonly grace?: Grace | undefined;
}

export function lookupJoin({ valueGetter, joiner, isLeft, keyOf, grace }: LookupJoinSpec): Operator {
  return (node) => {
    const lookUp = valueGetter.open(node.task);
    const join: RecordHandler = (record) => {
      const { key, value, timestamp } = record;
      if (value === null) return node.drop('null-value', record, 'its value is null');
      const tableKey = keyOf === undefined ? key : (keyOf(value, key) ?? null);
      if (tableKey === null && !isLeft) return node.drop('null-key', record, 'the key to look up is null');
      const found = tableKey === null ? undefined : lookUp(tableKey, timestamp);
      if (found !== undefined || isLeft)
        node.forward(createRecord(key, joiner(value, found?.value ?? null, key) ?? null, timestamp, record.headers));
    };
    const time = keepPastValues(node, valueGetter.stores, grace?.store.name ?? node.name);
    if (grace === undefined) return join;

    const buffer = { limitMs: Number.POSITIVE_INFINITY };
    for (const spec of valueGetter.stores) node.task.store(spec).users.push(buffer);
    return delayed(node, grace, time!, buffer, join);
  };
}

/**
 * Buffers stream records for the grace period before joining them, so that the join sees table updates that arrive
 * late. A buffer key is: the byte 0, timestamp (8 bytes), record key, sequence number (4 bytes).
 */
function delayed(
  node: ProcessorNode,
  { store: spec, graceMs, idleMs }: Grace,
  time: EventTime,
  buffer: { limitMs: number },
  join: RecordHandler,
): RecordHandler {
  const { task } = node;
  const store = task.store(spec);
  const due = new DueEntries(store.bytes, '\0', 0);
  let counter = 0;
  // A table that runs ahead of the watermark must keep its history for the buffered records, too.
  const keepHistory = (): void => {
    buffer.limitMs = time.lineage.waits === 'never' ? Number.POSITIVE_INFINITY : due.nextMs;
  };

  const joinDue = (): boolean => {
    for (const [id, buffered] of due.take(time.ms - graceMs)) {
      const entry = readBuffered(buffered);
      const { timestamp, headers, value } = entry;
      node.resume(storedContext(entry, bytesOfKey(id.slice(9, -4)), value, entry), entry, () =>
        join(createRecord(store.key.decodeKey(id.slice(9, -4)), store.value.decode(value!), timestamp, headers)),
      );
      store.bytes.put(id, null);
      store.send(id, null, Math.floor(task.nowMs));
    }
    keepHistory();
    return due.mayHaveDue(time.ms - graceMs);
  };
  task.addResumable(joinDue);
  time.idleMs = idleMs;
  time.onAdvanced = () => task.start(joinDue);
  time.findOldestHeld = () => {
    const [first] = store.bytes.range('', undefined, false, 1);
    return first === undefined ? Number.POSITIVE_INFINITY : timeAt(first[0], 1);
  };

  return (record) => {
    const { timestamp, headers } = record;
    if (record.key === null || record.value === null || timestamp < time.ms - graceMs) return join(record);

    const prefix = `\0${timeKey(timestamp)}${store.key.encodeKey(record.key)}`;
    const value = bytesOf(store.value.encode(record.value));
    do counter = (counter + 1) & 0x7fff_ffff;
    while (store.bytes.get(prefix + int32Key(counter)) !== undefined);
    const { topic, offset } = task.recordContext;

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
    time.observe(timestamp);
    due.notice(timestamp);
    keepHistory();
    task.start(joinDue);
  };
}
