import { timestampOf } from '../formats/fields.ts';
import { rowOf } from '../task/row.ts';
import type { Operator } from '../task/step.ts';
import { checkedResult } from './aggregate.ts';
import { WindowResults, type WindowSpec } from './window-results.ts';

/** Aggregates by tumbling or hopping windows. Windows start at multiples of `advanceMs` since the epoch. */
export function timeWindows(spec: WindowSpec, sizeMs: number, advanceMs: number): Operator {
  const { initial, add } = spec;
  return (step) => {
    const results = new WindowResults(step, spec, sizeMs);
    const { writer, store } = results;
    return (row) => {
      if (step.dropsNull(row, false)) return;
      const { key, timestamp, headers } = row;
      const closeMs = results.observe(timestamp);
      const keyBytes = store.key.encodeKey(key);
      const first = Math.floor(Math.max(0, timestamp - sizeMs + advanceMs) / advanceMs) * advanceMs;
      for (let start = first; start <= timestamp; start += advanceMs) {
        const end = start + sizeMs;
        if (end <= closeMs) {
          results.dropLate(row, start, end);
          continue;
        }
        const id = store.idAt(keyBytes, start);
        const before = store.read(id);
        const value = checkedResult(
          add(before === undefined ? initial() : store.value.decodeStamped(before), row.value, key),
        );
        const latest = before === undefined ? timestamp : Math.max(timestamp, timestampOf(before));
        writer.update(
          id,
          before,
          rowOf({ key, start, end }, value, latest, headers),
          value === null ? timestamp : latest,
        );
      }
      results.finish(headers);
    };
  };
}
