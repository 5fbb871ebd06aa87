/** Partitions in the bodies of requests. Errors: RestError 400, 422. */
import type { TopicPartition } from '@skarab/client';
import { countIn, type Fields, fieldsOf, integerFrom, listIn, required, textIn } from '../body.ts';
import { RestError } from '../../requests/rest-error.ts';

export interface PartitionOffset extends TopicPartition {
  readonly offset: number;
  readonly metadata: string;
}

/** The most topics or partitions in a request. A consumer with many more would block the event loop. */
const MAX_LIST_LENGTH = 10_000;

export function shortListIn(name: string, value: unknown): readonly unknown[] | undefined {
  const list = listIn(name, value);
  if (list === undefined || list.length <= MAX_LIST_LENGTH) return list;
  throw new RestError(400, `${name} may have at most ${MAX_LIST_LENGTH} elements`);
}

/** Errors: RestError 422 for an empty body. */
export function bodyFields(body: unknown, names: readonly string[]): Fields {
  if (body == null) throw new RestError(422, 'The request body must not be null');
  return fieldsOf('The request body', body, names);
}

export function partitionsIn(body: unknown): TopicPartition[] {
  return required('partitions', bodyFields(body, ['partitions'])['partitions'], shortListIn).map((item, i) =>
    partitionIn(fieldsOf(`partitions[${i}]`, item, ['topic', 'partition']), `partitions[${i}]`),
  );
}

/** Returns undefined if the body has no list. `min` is the lowest valid offset. */
export function offsetsIn(body: unknown, min: number): PartitionOffset[] | undefined {
  return shortListIn('offsets', bodyFields(body, ['offsets'])['offsets'])?.map((item, i) => {
    const name = `offsets[${i}]`;
    const fields = fieldsOf(name, item, ['topic', 'partition', 'offset', 'metadata']);
    return {
      ...partitionIn(fields, name),
      offset: required(`${name}.offset`, fields['offset'], integerFrom(min, Number.MAX_SAFE_INTEGER)),
      metadata: textIn(`${name}.metadata`, fields['metadata']) ?? '',
    };
  });
}

/** Errors: RestError 400 for an empty name. */
export function topicIn(name: string, value: unknown): string {
  if (value === '') throw new RestError(400, `${name} must not be empty`);
  return required(name, value, textIn);
}

function partitionIn({ topic, partition }: Fields, name: string): TopicPartition {
  return { topic: topicIn(`${name}.topic`, topic), partition: required(`${name}.partition`, partition, countIn) };
}
