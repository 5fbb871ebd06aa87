/**
 * The serde for the repartition topic of `Table.groupBy`. The last byte of a serialized value is a flag that says what
 * the other bytes contain:
 *
 * - 0: the old value
 * - 1: the new value
 * - 2: the size of the new value (varint), the new value, and the old value
 */
import { CorruptDataError } from '@skarab/base';
import type { Serde } from '@skarab/client';
import { bytesOf, FieldReader, FieldWriter } from './fields.ts';
import { serializeNow, wrapSerde } from './serdes.ts';

/** The value to add to a group's aggregate and the value to subtract from it. At least one of them is not null. */
export type Change<T = unknown> = readonly [added: T | null, subtracted: T | null];

export function changeSerde(inner: Serde<unknown>): Serde<Change> {
  return wrapSerde<Change>(inner, splitFields, {
    serialize([added, subtracted], context) {
      const writer = new FieldWriter();
      const first = bytesOf(serializeNow(inner, added ?? subtracted, context));
      if (added === null || subtracted === null)
        return writer
          .raw(first)
          .integer(added === null ? 0 : 1, 1)
          .finish();
      let rest = first.length * 2;
      for (; rest > 127; rest >>>= 7) writer.integer((rest & 127) | 128, 1);
      writer.integer(rest, 1).raw(first);
      return writer
        .raw(bytesOf(serializeNow(inner, subtracted, context)))
        .integer(2, 1)
        .finish();
    },
    deserialize(bytes, context, record) {
      const [added, subtracted] = splitFields(bytes);
      return [
        added && inner.deserialize(added, context, record),
        subtracted && inner.deserialize(subtracted, context, record),
      ];
    },
  });
}

function splitFields(bytes: Uint8Array): Change<Uint8Array> {
  const form = bytes.at(-1);
  const body = bytes.subarray(0, -1);
  if (form === 0) return [null, body];
  if (form === 1) return [body, null];
  if (form !== 2) throw new CorruptDataError(`a change of a table has the unknown form ${form}`);
  const reader = new FieldReader(body);
  let doubled = 0;
  for (let shift = 0, byte = 128; byte > 127; shift += 7) {
    byte = reader.integer(1);
    doubled |= (byte & 127) << shift;
  }
  return [reader.raw(doubled >>> 1), reader.raw(reader.remaining)];
}
