import { reasonInvalidTopicName } from '@skarab/base';
import type { Serde, SerdeContext, SerializedWithHeaders } from '@skarab/client';
import type { Field } from '../formats/fields.ts';
import { checkedField, type SerdeTraits } from '../formats/serdes.ts';
import type { Row } from '../task/row.ts';
import type { Operator } from '../task/step.ts';
import type { Header, OutputRecord } from '../task/task-ports.ts';
import { fullNameOf, type TopicRef } from '../topology/graph-node.ts';
import type { Mapper } from './stateless.ts';

export interface SinkSpec {
  readonly topic: TopicRef;
  readonly key: Serde<unknown>;
  readonly value: Serde<unknown>;
  /** Whether a windowed key is partitioned by its inner key. In Java, repartition topics use the whole key. */
  readonly usesInnerKey: boolean;
  readonly route?: Mapper<string> | undefined;
  readonly partition?: Mapper<number | undefined> | undefined;
}

/**
 * Creates the operator of a sink node.
 *
 * Walk: streams-record 5 — serializes a result and hands it to the host, for an output or a repartition topic.
 */
export function sink(spec: SinkSpec): Operator {
  return ({ task, name }) => {
    const topic = fullNameOf(spec.topic, task.applicationId);
    const [keyContext, valueContext] = [
      { topic, isKey: true },
      { topic, isKey: false },
    ];
    const windowSize = spec.usesInnerKey ? ((spec.key as SerdeTraits).windowSize ?? 0) : 0;
    task.prepare(spec.key, topic, true, 'write');
    task.prepare(spec.value, topic, false, 'write');
    let headers: readonly Header[];

    const serialize = (serde: Serde<unknown>, value: unknown, context: SerdeContext): Field | null => {
      const result = value === null ? null : serde.serialize(value, context);
      if (result === null || typeof result === 'string') return result;
      const { field, headers: added } = (result ?? {}) as Partial<SerializedWithHeaders>;
      if (added === undefined) return checkedField(result, context);
      headers = [...headers.filter(({ key }) => !added.some((header) => header.key === key)), ...added];
      return field!;
    };

    const recordOf = (row: Row): OutputRecord => {
      headers = row.headers;
      const key = serialize(spec.key, row.key, keyContext);
      const value = serialize(spec.value, row.value, valueContext);
      const partitionKey = windowSize === 0 || key === null ? undefined : (key as Uint8Array).subarray(0, -windowSize);
      const partition = spec.partition?.(row.value, row.key) ?? undefined;
      if (partition !== undefined && !(Number.isInteger(partition) && partition >= 0))
        throw new RangeError(`the option partition must return an integer of at least 0, but returned ${partition}`);
      return {
        topic: spec.route === undefined ? topic : checkedRoute(spec.route(row.value, row.key) ?? topic),
        partition,
        partitionKey,
        key,
        value,
        headers,
        timestamp: row.timestamp,
      };
    };

    return (row) => {
      try {
        const refusal = task.offer(recordOf(row));
        if (refusal !== undefined) throw refusal;
      } catch (error) {
        task.fail(name, 'produce', error, row);
      }
    };
  };
}

function checkedRoute(topic: string): string {
  const reason = typeof topic === 'string' ? reasonInvalidTopicName(topic) : `it is of the type ${typeof topic}`;
  if (reason !== null) throw new TypeError(`the option route must return the name of a topic: ${reason}`);
  return topic;
}
