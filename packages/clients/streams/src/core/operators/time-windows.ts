import { timestampOf } from '../formats/fields.ts';
import type { WindowGrid } from '../formats/window-grid.ts';
import type { Operator } from '../task/processor-node.ts';
import { createRecord } from '../task/stream-record.ts';
import { requireAggregate } from './aggregate.ts';
import { WindowResults, type WindowSpec } from './window-results.ts';

/** Aggregates by tumbling or hopping windows. */
export function timeWindows(spec: WindowSpec, grid: WindowGrid): Operator {
  const { initial, add } = spec;
  const closing = { closeOf: grid.endOf, lastClosed: (closeMs: number) => grid.firstStart(closeMs) - 1 };

  return (node) => {
    const results = new WindowResults(node, spec, closing);
    const { writer, store } = results;

    return (record) => {
      if (node.dropIfNull(record, false)) return;
      const { key, timestamp, headers } = record;
      const closeMs = results.observe(timestamp);
      const keyBytes = store.key.encodeKey(key);

      for (let start = grid.firstStart(timestamp); start <= timestamp; start = grid.nextStart(start)) {
        const end = grid.endOf(start);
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
