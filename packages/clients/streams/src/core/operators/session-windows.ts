import { timeKey } from '../formats/fields.ts';
import type { ByteEntry } from '../state/byte-store.ts';
import type { Operator } from '../task/processor-node.ts';
import { createRecord, NO_HEADERS } from '../task/stream-record.ts';
import { type Adder, requireAggregate } from './aggregate.ts';
import { closingAfter } from './final-results.ts';
import { WindowResults, type WindowSpec } from './window-results.ts';

/**
 * Aggregates by session windows. A record merges all sessions of its key that are within the inactivity gap. The old
 * sessions are deleted, so downstream processors see a tombstone for each.
 */
export function sessionWindows(spec: WindowSpec, gapMs: number, merge: Adder): Operator {
  const { initial, add } = spec;

  return (node) => {
    const results = new WindowResults(node, spec, closingAfter(1));
    const { writer, store } = results;

    return (record) => {
      if (node.dropIfNull(record, false)) return;
      const { key, timestamp } = record;
      // As in Java, session updates keep the record's headers only if the record cache is enabled.
      const headers = node.task.settings.cacheBytes > 0 ? record.headers : NO_HEADERS;
      const closeMs = results.observe(timestamp);
      const keyBytes = store.key.encodeKey(key);
      const merged: ByteEntry[] = [];
      let start = timestamp;
      let end = timestamp;
      let value = initial();

      for (const entry of store.fetch(keyBytes, timestamp - gapMs, Number.POSITIVE_INFINITY)) {
        const session = store.windowOf(entry[0], key);
        if (session.start > timestamp + gapMs) continue;
        merged.push(entry);
        value = requireAggregate(merge(value, store.value.decodeTimestamped(entry[1]), key));
        start = Math.min(start, session.start);
        end = Math.max(end, session.end);
      }

      if (end < closeMs) results.dropLate(record, start, end);
      else {
        // Aggregate and serialize before changing the store, so that a record that fails and is skipped deletes no
        // session.
        value = requireAggregate(add(value, record.value, key));
        const encoded = writer.encode(value, timestamp);
        const id = store.idAt(keyBytes, end, timeKey(start));
        store.checkSize(id.length + (encoded?.length ?? 0));
        if (start !== end)
          for (const [oldId, before] of merged) {
            const session = store.windowOf(oldId, key);
            writer.update(oldId, before, createRecord(session, null, session.end, headers), timestamp);
          }

        const before = start === end ? merged[0]?.[1] : undefined;
        writer.update(id, before, createRecord({ key, start, end }, value, end, headers), timestamp, encoded);
      }

      results.finish(record.headers);
    };
  };
}
