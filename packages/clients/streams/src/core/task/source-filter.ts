/**
 * Keeps records that cannot be deserialized out of stores that are loaded directly from a source topic: global tables,
 * and tables with `changelog: 'source'` (KAFKA-8037).
 */
import { bytesOf } from '../formats/fields.ts';
import { Codec } from '../state/codec.ts';
import type { StorePlan } from '../topology/store-plan.ts';
import { checkDecision, describeFailure, handlerOf } from './failures.ts';
import type { InputRecord, RecordFailure, TaskEvent, TaskSettings } from './task-ports.ts';

interface Handling extends Pick<TaskSettings, 'onError' | 'deadLetters'> {
  readonly report: (event: TaskEvent) => void;
}

/**
 * Returns a function that gives the record to restore into the store, or undefined for none. It throws a `StreamsError`
 * if the error handler returns `fail`.
 *
 * The key is serialized again, because lookups do the same. Its producer may have written other bytes for the same key,
 * such as JSON with spaces.
 *
 * Bad records do not go to the DLQ, because several members may read the same record, and each may read it more than
 * once.
 */
export function sourceFilter(
  plan: StorePlan,
  partition: number,
  handling: Handling,
): (record: InputRecord) => InputRecord | undefined {
  if (plan.changelogConfigs !== undefined) return (record) => record;
  const { name: processorNodeId, serdeTopic: topic } = plan;
  const keys = new Codec(plan.key, topic, true);
  const values = new Codec(plan.value, topic, false);

  return ({ offset, timestamp, keyBytes: key, valueBytes: value, headers }) => {
    const drop = (reason: TaskEvent['reason'], message: string): undefined => {
      handling.report({ type: 'dropped', reason, processorNodeId, topic, partition, offset, timestamp, message });
    };
    if (key === null) return drop('null-key', `${processorNodeId} dropped a record: its key is null`);

    try {
      const keyBytes = bytesOf(keys.encode(keys.decode(key)));
      if (value !== null) values.decode(value);
      return { offset, timestamp, keyBytes, valueBytes: value, headers };
    } catch (error) {
      const failure: RecordFailure = {
        stage: 'decode',
        processorNodeId,
        error,
        topic,
        partition,
        offset,
        key,
        value,
        headers,
        timestamp,
      };
      checkDecision(handlerOf(handling)(failure), failure);
      return drop('error', describeFailure(failure));
    }
  };
}
