/**
 * Kafka's Java deserializers, which turn bytes into the strings that Java prints.
 * Source: org.apache.kafka.common.serialization.
 */

import { StateError } from '@skarab/base';
import { doubleToText } from '@skarab/base/java';
import { UsageError } from '@skarab/command-line';

type ToText = (bytes: Buffer) => string | Buffer;

const asItIs: ToText = (bytes) => bytes;

const DESERIALIZERS: Readonly<Record<string, ToText>> = {
  StringDeserializer: asItIs,
  ByteArrayDeserializer: asItIs,
  BytesDeserializer: asItIs,
  UUIDDeserializer: asItIs,
  ShortDeserializer: fixed('ShortDeserializer', 2, (bytes) => String(bytes.readInt16BE())),
  IntegerDeserializer: fixed('IntegerDeserializer', 4, (bytes) => String(bytes.readInt32BE())),
  LongDeserializer: fixed('LongDeserializer', 8, (bytes) => String(bytes.readBigInt64BE())),
  DoubleDeserializer: fixed('DoubleDeserializer', 8, (bytes) => doubleToText(bytes.readDoubleBE())),
};

/** @throws UsageError for an unknown class. */
export function deserializer(className: string | undefined): ToText {
  if (className === undefined) return asItIs;
  const found = DESERIALIZERS[className.replace(/^org\.apache\.kafka\.common\.serialization\./, '')];
  if (found !== undefined) return found;
  throw new UsageError(`unknown deserializer ${className}; use one of ${Object.keys(DESERIALIZERS).join(', ')}`);
}

function fixed(name: string, size: number, read: ToText): ToText {
  return (bytes) => {
    if (bytes.length !== size) throw new StateError(`Size of data received by ${name} is not ${size}`);
    return read(bytes);
  };
}
