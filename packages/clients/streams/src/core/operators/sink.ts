import { reasonInvalidTopicName } from '@skarab/base';
import type { Serde, SerdeContext, SerializedWithHeaders } from '@skarab/client';
import type { Field } from '../formats/fields.ts';
import { requireField, type SerdeTraits } from '../formats/serdes.ts';
import type { Operator } from '../task/processor-node.ts';
import type { StreamRecord } from '../task/stream-record.ts';
import type { Header, OutgoingRecord } from '../task/task-ports.ts';
import { fullNameOf, type TopicRef } from '../topology/graph-node.ts';
import type { Mapper } from './stateless.ts';

export interface SinkSpec {
  readonly topic: TopicRef;
  readonly key: Serde<unknown>;
  readonly value: Serde<unknown>;
  /**
   * Whether a windowed key is partitioned by its inner key only, ignoring the window. Repartition topics use the whole
   * key, as in Java.
   */
  readonly usesInnerKey: boolean;
  readonly route?: Mapper<string> | undefined;
  readonly partition?: Mapper<number | undefined> | undefined;
}

/**
 * Creates the operator of a sink node.
 *
 * Code path: streams-record, step 5 — serializes a result and passes it on to be produced to an output topic or a
 * repartition topic.
 */
export function sink(spec: SinkSpec): Operator {
  return ({ task, name }) => {
    const topic = fullNameOf(spec.topic, task.applicationId);
    const keyContext = { topic, isKey: true };
    const valueContext = { topic, isKey: false };
    const windowSize = spec.usesInnerKey ? ((spec.key as SerdeTraits).windowSize ?? 0) : 0;
    task.prepare(spec.key, topic, true, 'write');
    task.prepare(spec.value, topic, false, 'write');
    const isRouted = !spec.topic.isInternal && (spec.route ?? spec.partition) !== undefined;
    let headers: readonly Header[];

    const serialize = (serde: Serde<unknown>, value: unknown, context: SerdeContext): Field | null => {
      const result = value === null ? null : serde.serialize(value, context);
      if (result === null || typeof result === 'string') return result;
      const { field, headers: added } = (result ?? {}) as Partial<SerializedWithHeaders>;
      if (added === undefined) return requireField(result, context);
      headers = [...headers.filter(({ key }) => !added.some((header) => header.key === key)), ...added];
      return field!;
    };

    const serializeRecord = (record: StreamRecord): OutgoingRecord => {
      headers = record.headers;
      const key = serialize(spec.key, record.key, keyContext);
      const value = serialize(spec.value, record.value, valueContext);
      const partitionKey = windowSize === 0 || key === null ? undefined : (key as Uint8Array).subarray(0, -windowSize);
      const partition = spec.partition?.(record.value, record.key) ?? undefined;
      if (partition !== undefined && !(Number.isInteger(partition) && partition >= 0))
        throw new RangeError(`the option partition must return an integer of at least 0, but returned ${partition}`);
      return {
        topic: spec.route === undefined ? topic : requireTopicName(spec.route(record.value, record.key) ?? topic),
        partition,
        partitionKey,
        key,
        value,
        headers,
        timestamp: record.timestamp,
        isRouted,
      };
    };

    return (record) => {
      try {
        const rejection = task.offer(serializeRecord(record));
        if (rejection !== undefined) throw rejection;
      } catch (error) {
        task.fail(name, 'produce', error, record);
      }
    };
  };
}

function requireTopicName(topic: string): string {
  const reason = typeof topic === 'string' ? reasonInvalidTopicName(topic) : `it is of the type ${typeof topic}`;
  if (reason !== null) throw new TypeError(`the option route must return the name of a topic: ${reason}`);
  return topic;
}
