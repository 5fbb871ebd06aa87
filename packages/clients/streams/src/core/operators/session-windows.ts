import { timeKey } from '../formats/fields.ts';
import type { ByteEntry } from '../state/byte-store.ts';
import { NO_HEADERS, rowOf } from '../task/row.ts';
import type { Operator } from '../task/step.ts';
import { type Adder, checkedResult } from './aggregate.ts';
import { WindowResults, type WindowSpec } from './window-results.ts';

/** Aggregates by session windows. A record merges all sessions of its key that are within the inactivity gap. The old sessions are deleted, so downstream processors see a tombstone for each. */
export function sessionWindows(spec: WindowSpec, gapMs: number, merge: Adder): Operator {
  const { initial, add } = spec;
  return (step) => {
    const results = new WindowResults(step, spec, 1);
    const { writer, store } = results;
    return (row) => {
      if (step.dropsNull(row, false)) return;
      const { key, timestamp } = row;
      // As in Java, session updates keep the record's headers only if the record cache is enabled.
      const headers = step.task.settings.cacheBytes > 0 ? row.headers : NO_HEADERS;
      const closeMs = results.observe(timestamp);
      const keyBytes = store.key.encodeKey(key);
      const merged: ByteEntry[] = [];
      let [start, end, value] = [timestamp, timestamp, initial()];
      for (const entry of store.fetch(keyBytes, timestamp - gapMs, Number.POSITIVE_INFINITY)) {
        const session = store.windowOf(entry[0], key);
        if (session.start > timestamp + gapMs) continue;
        merged.push(entry);
        value = checkedResult(merge(value, store.value.decodeStamped(entry[1]), key));
        start = Math.min(start, session.start);
        end = Math.max(end, session.end);
      }
      if (end < closeMs) results.dropLate(row, start, end);
      else {
        // Aggregate and serialize before changing the store, so that a record that fails and is skipped deletes no session.
        value = checkedResult(add(value, row.value, key));
        const encoded = writer.encode(value, timestamp);
        if (start !== end)
          for (const [id, before] of merged) {
            const session = store.windowOf(id, key);
            writer.update(id, before, rowOf(session, null, session.end, headers), timestamp);
          }
        const before = start === end ? merged[0]?.[1] : undefined;
        writer.update(
          store.idAt(keyBytes, end, timeKey(start)),
          before,
          rowOf({ key, start, end }, value, end, headers),
          timestamp,
          encoded,
        );
      }
      results.finish(row.headers);
    };
  };
}
