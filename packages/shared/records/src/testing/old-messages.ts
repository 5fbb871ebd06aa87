/** Builds messages of the formats v0 and v1, as brokers wrote them before Kafka 0.11. */
import { Buffer } from 'node:buffer';
import { crc32 } from 'node:zlib';
import { compress } from '../codec/codec.ts';
import { type CompressionType, compressionTypeId } from '../compression-type.ts';

export interface OldMessage {
  magic: 0 | 1;
  offset: number;
  attributes?: number;
  timestamp?: number;
  key?: Uint8Array | null;
  value?: Uint8Array | null;
}

function sized(field: Uint8Array | null): Buffer {
  const size = Buffer.alloc(4);
  size.writeInt32BE(field?.length ?? -1);
  return Buffer.concat([size, field ?? Buffer.alloc(0)]);
}

export function oldMessage({
  magic,
  offset,
  attributes = 0,
  timestamp = 0,
  key = null,
  value = null,
}: OldMessage): Buffer {
  const time = Buffer.alloc(magic === 1 ? 8 : 0);
  if (magic === 1) time.writeBigInt64BE(BigInt(timestamp));
  const body = Buffer.concat([Buffer.from([magic, attributes]), time, sized(key), sized(value)]);
  const head = Buffer.alloc(16);
  head.writeBigInt64BE(BigInt(offset));
  head.writeInt32BE(body.length + 4, 8);
  head.writeUInt32BE(crc32(body), 12);
  return Buffer.concat([head, body]);
}

/** Returns a wrapper message, whose value is the message set `inner` compressed with `codec`. */
export const oldWrapper = (codec: CompressionType, inner: Uint8Array, fields: OldMessage): Buffer =>
  oldMessage({
    ...fields,
    attributes: (fields.attributes ?? 0) | compressionTypeId(codec),
    value: compress(codec, inner),
  });
