/** Partitions in the bodies of requests and responses. */
import { integer, longList, maybe, object, orDigits } from '@skarab/http/api';
import * as v from 'valibot';
import { NATURAL, TEXT } from '../lenient-fields.ts';

/** The most topics or partitions in a request. A consumer with many more would block the event loop. */
const MAX_LIST_LENGTH = 10_000;

const TOPIC = v.pipe(TEXT, v.nonEmpty());
export const TOPICS = longList(TOPIC, MAX_LIST_LENGTH);
export const PLACE = { topic: TOPIC, partition: NATURAL };
export const PARTITIONS = object({ partitions: longList(object(PLACE), MAX_LIST_LENGTH) });

/** `min` is the lowest valid offset. */
export function offsetsFrom(min: number) {
  const offset = object({ ...PLACE, offset: orDigits(integer(min)), metadata: maybe(TEXT) });
  return object({ offsets: maybe(longList(offset, MAX_LIST_LENGTH)) });
}
