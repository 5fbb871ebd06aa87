/** The decoders that a user can choose instead of the console's guess. */
import type { Buffer } from 'node:buffer';
import { hexUuid, messageOf } from '@skarab/base';
import type { ProtoFiles } from '@skarab/serde';
import type { Decoder, DecoderChoice, Field } from '../../api/records.ts';
import { guessField, MAX_DECODED_SIZE } from '../fields.ts';
import { floatText } from './byte-reader.ts';
import { messagePackToJson } from './message-pack.ts';
import { protobufToJson } from './protobuf-wire.ts';

/** Decoders that are written in JavaScript would block the event loop with more. */
const MAX_PARSED_SIZE = 1 << 20;

type Decode = (bytes: Buffer) => string;

const sized =
  (size: number, decode: Decode): Decode =>
  (bytes) => {
    if (bytes.length !== size) throw new RangeError(`it has ${bytes.length} bytes instead of ${size}`);
    return decode(bytes);
  };

const bounded =
  (decode: Decode): Decode =>
  (bytes) => {
    if (bytes.length > MAX_PARSED_SIZE) throw new RangeError('it has more than 1 MiB');
    return decode(bytes);
  };

export const DECODERS: Readonly<Record<Decoder, Decode>> = {
  text: (bytes) => bytes.toString(),
  bytes: (bytes) => bytes.toString('hex'),
  int32: sized(4, (bytes) => String(bytes.readInt32BE())),
  int64: sized(8, (bytes) => String(bytes.readBigInt64BE())),
  float: sized(4, (bytes) => floatText(bytes.readFloatBE())),
  double: sized(8, (bytes) => String(bytes.readDoubleBE())),
  uuid: sized(16, hexUuid),
  protobuf: bounded(protobufToJson),
  msgpack: bounded(messagePackToJson),
};

/** Decodes a field. If the decoder fails, the field has the guessed format, and a note that says why. */
export function decodeField(bytes: Buffer | null, choice: DecoderChoice, files?: ProtoFiles): Field {
  const [format, message] = choice.split(':') as [Decoder, string?];
  const decode = message === undefined ? DECODERS[format] : bounded((all) => JSON.stringify(files!.read(message, all)));
  if (bytes === null || bytes.length > MAX_DECODED_SIZE) return guessField(bytes);
  try {
    return { format, text: decode(bytes), size: bytes.length };
  } catch (error) {
    return { ...guessField(bytes), note: `It cannot be decoded as ${format}: ${messageOf(error)}.` };
  }
}
