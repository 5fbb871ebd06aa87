/**
 * The subscription and response messages of a foreign-key join. The first byte of each is its version, with the bit
 * 0x80 set if the message has no hash.
 */
import { CorruptDataError } from '@skarab/base';
import type { Serde } from '@skarab/client';
import { bytesOf, FieldReader, FieldWriter } from './fields.ts';
import { serializeNow, wrapSerde } from './serdes.ts';

/** Tells the task that owns the foreign key whether to store or delete a subscription, and whether to respond. */
export const Instruction = { delete: 0, deleteAndRespond: 1, respondAlways: 2, respondIfFound: 3 } as const;

export interface Subscription {
  readonly instruction: number;
  /** The hash of the left table's value, or null if that row was deleted. */
  readonly hash: Uint8Array | null;
  readonly primaryKey: Uint8Array;
  /** The partition of the left table that the response must be sent to. Undefined in version 0 of the format. */
  readonly partition: number | undefined;
}

export interface Response {
  readonly hash: Uint8Array | null;
  readonly value: unknown;
  /** The partition to send the response to. It is not serialized. */
  readonly partition?: number | undefined;
}

const NO_HASH = 0x80;
const HASH_SIZE = 16;

export const subscriptionSerde: Serde<Subscription> = {
  serialize({ instruction, hash, primaryKey, partition }) {
    const version = partition === undefined ? 0 : 1;
    const writer = new FieldWriter().integer(version | (hash === null ? NO_HASH : 0), 1).integer(instruction, 1);
    if (hash !== null) writer.raw(hash);
    writer.raw(primaryKey);
    return (partition === undefined ? writer : writer.integer(partition, 4)).finish();
  },
  deserialize(bytes) {
    const reader = new FieldReader(bytes);
    const first = reader.integer(1);
    const instruction = reader.integer(1);
    const version = first & ~NO_HASH;
    if (version > 1 || instruction > Instruction.respondIfFound)
      throw new CorruptDataError(`a subscription has the version ${version} and the instruction ${instruction}`);
    const hash = first & NO_HASH ? null : reader.raw(HASH_SIZE);
    const primaryKey = reader.raw(reader.remaining - 4 * version);
    return { instruction, hash, primaryKey, partition: version === 0 ? undefined : reader.integer(4) };
  },
};

export function responseSerde(inner: Serde<unknown>): Serde<Response> {
  return wrapSerde<Response>(inner, (bytes) => [splitFields(bytes)[1]], {
    serialize({ hash, value }, context) {
      const writer = new FieldWriter().integer(hash === null ? NO_HASH : 0, 1);
      if (hash !== null) writer.raw(hash);
      if (value !== null) writer.raw(bytesOf(serializeNow(inner, value, context)));
      return writer.finish();
    },
    deserialize(bytes, context, record) {
      const [hash, value] = splitFields(bytes);
      return { hash, value: value && inner.deserialize(value, context, record) };
    },
  });
}

/** Splits a serialized response. As in Java, an empty value is indistinguishable from null. */
function splitFields(bytes: Uint8Array): [hash: Uint8Array | null, value: Uint8Array | null] {
  const reader = new FieldReader(bytes);
  const first = reader.integer(1);
  if ((first & ~NO_HASH) !== 0) throw new CorruptDataError(`a response has the unknown version ${first & ~NO_HASH}`);
  const hash = first & NO_HASH ? null : reader.raw(HASH_SIZE);
  return [hash, reader.remaining === 0 ? null : reader.raw(reader.remaining)];
}
