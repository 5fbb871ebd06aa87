/** The schemas for topics, partitions and offsets in v2 request and response bodies. */
import { integer, longList, maybe, object, orDigits } from '@skarab/http/api';
import * as v from 'valibot';
import { NATURAL, TEXT } from '../lenient-fields.ts';

/** The maximum number of topics or partitions in a request. A consumer with many more would block the event loop. */
const MAX_LIST_LENGTH = 10_000;

const TOPIC = v.pipe(TEXT, v.nonEmpty());
export const TOPICS = longList(TOPIC, MAX_LIST_LENGTH);
export const PARTITION_FIELDS = { topic: TOPIC, partition: NATURAL };
export const PARTITIONS = object({ partitions: longList(object(PARTITION_FIELDS), MAX_LIST_LENGTH) });

/** Returns the schema of a body with a list of offsets. `min` is the lowest valid offset. */
export function offsetsFrom(min: number) {
  const offset = object({ ...PARTITION_FIELDS, offset: orDigits(integer(min)), metadata: maybe(TEXT) });
  return object({ offsets: maybe(longList(offset, MAX_LIST_LENGTH)) });
}
