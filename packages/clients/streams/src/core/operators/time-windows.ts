import { timestampOf } from '../formats/fields.ts';
import type { Operator } from '../task/processor-node.ts';
import { createRecord } from '../task/stream-record.ts';
import { requireAggregate } from './aggregate.ts';
import { WindowResults, type WindowSpec } from './window-results.ts';

/** Aggregates by tumbling or hopping windows. Windows start at multiples of `advanceMs` since the epoch. */
export function timeWindows(spec: WindowSpec, sizeMs: number, advanceMs: number): Operator {
  const { initial, add } = spec;

  return (node) => {
    const results = new WindowResults(node, spec, sizeMs);
    const { writer, store } = results;

    return (record) => {
      if (node.dropIfNull(record, false)) return;
      const { key, timestamp, headers } = record;
      const closeMs = results.observe(timestamp);
      const keyBytes = store.key.encodeKey(key);
      const first = Math.floor(Math.max(0, timestamp - sizeMs + advanceMs) / advanceMs) * advanceMs;

      for (let start = first; start <= timestamp; start += advanceMs) {
        const end = start + sizeMs;
        if (end <= closeMs) {
          results.dropLate(record, start, end);
          continue;
        }

        const id = store.idAt(keyBytes, start);
        const before = store.read(id);
        const value = requireAggregate(
          add(before === undefined ? initial() : store.value.decodeTimestamped(before), record.value, key),
        );
        const latest = before === undefined ? timestamp : Math.max(timestamp, timestampOf(before));

        writer.update(
          id,
          before,
          createRecord({ key, start, end }, value, latest, headers),
          value === null ? timestamp : latest,
        );
      }

      results.finish(headers);
    };
  };
}
