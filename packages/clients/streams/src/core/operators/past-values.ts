import type { StateStore } from '../state/state-store.ts';
import type { EventTime } from '../task/event-time.ts';
import type { ProcessorNode } from '../task/processor-node.ts';
import { replacedNameOf, type StoreSpec } from '../topology/store-plan.ts';

/**
 * Makes the tables that a node reads keep their earlier values for the records that are still on their way to it.
 * Returns the node's time, or undefined if no table has earlier values.
 */
export function keepPastValues(node: ProcessorNode, specs: readonly StoreSpec[], name: string): EventTime | undefined {
  const { task } = node;
  const trailed = task.findTrailedStores(node.name);
  const versioned = specs.filter(({ layout }) => layout.kind === 'versioned');
  if (trailed.length === 0 && versioned.length === 0) return undefined;

  const time = node.eventTime(`${name}#0`);
  time.alwaysWaits = trailed.length > 0;
  for (const spec of versioned) task.store(spec).users.push(time);
  const plain = trailed.filter(({ layout }) => layout.kind === 'key-value');
  if (plain.length === 0) return time;

  // Unlike a history, these values do not wait for an idle stream, because they would pile up without limit.
  const oldest = task.time(`${name}#oldest`);
  // Java or an earlier topology has kept no replaced values, so older records must get the values that it has left.
  const isNew = oldest.ms < 0 || task.lastCommit.isForeign;
  const hasRows = plain.some((spec) => task.store(spec).bytes.range('', undefined, false, 1).length > 0);
  let isUnknown = isNew && hasRows && task.lastCommit.timeMs < 0;
  if (isNew) oldest.ms = hasRows ? Math.max(task.lastCommit.timeMs, oldest.ms) : 0;

  time.onProgress = (progress) => {
    const inputs = time.lineage.topics.map((topic) => progress.assumed.get(topic)!);
    const watermarkMs = Math.min(...inputs, time.findHeldUpstream(progress));
    oldest.ms = Math.max(oldest.ms, isUnknown ? Math.floor(progress.nowMs) : watermarkMs);
    isUnknown = false;
  };
  for (const spec of plain)
    task.store<StateStore>({ name: replacedNameOf(spec) }).users.push({
      get limitMs() {
        return isUnknown ? Number.POSITIVE_INFINITY : oldest.ms;
      },
    });
  return time;
}
