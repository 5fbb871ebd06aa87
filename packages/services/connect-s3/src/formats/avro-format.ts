/** Avro's object container files: a header with the schema, and blocks of values. Source: the specification of Avro. */
import { Buffer } from 'node:buffer';
import { promisify } from 'node:util';
import { crc32, deflateRaw, zstdCompress } from 'node:zlib';
import { nextTurn } from '@skarab/base';
import { type AvroEncoder, avroEncoder } from '@skarab/connect-plugins/avro';
import { type Clock, perSchema, type Random, type Schema } from '@skarab/connector';
import { ByteWriter } from 'hyparquet-writer';
import { snappyCompress } from 'hyparquet-writer/src/snappy.js';
import type { S3Settings } from '../s3-settings.ts';
import { Chunks } from './chunks.ts';
import type { Format } from './format.ts';

const MAGIC = Buffer.from('Obj\x01');
const SYNC_MARKER_SIZE = 16;

function long(value: number): Uint8Array {
  const writer = new ByteWriter(10);
  writer.appendZigZag(BigInt(value));
  return writer.getBytes();
}

const string = (text: string): Uint8Array[] => [long(Buffer.byteLength(text)), Buffer.from(text)];

const CODECS: Readonly<Record<S3Settings['avro.codec'], (block: Buffer, clock: Clock) => Promise<Uint8Array>>> = {
  null: async (block) => block,
  deflate: (block) => promisify(deflateRaw)(block),
  zstandard: (block) => promisify(zstdCompress)(block),
  async snappy(block, clock) {
    await nextTurn(clock);
    const checksum = Buffer.alloc(4);
    checksum.writeUInt32BE(crc32(block));
    return Buffer.concat([snappyCompress(block), checksum]);
  },
};

export function avroFormat(settings: S3Settings, clock: Clock, random: Random): Format<Uint8Array> {
  const codec = settings['avro.codec'];
  const mapping = {
    hasMetadata: settings['connect.meta.data'],
    isEnhanced: settings['enhanced.avro.schema.support'],
    replacesNullWithDefault: false,
  };
  const withSchema = perSchema((schema: Schema) => avroEncoder(schema, mapping));
  const withoutSchema = avroEncoder(undefined, mapping);
  const encoderOf = (schema: Schema | undefined): AvroEncoder =>
    schema === undefined ? withoutSchema : withSchema(schema);

  return {
    extension: '.avro',
    encode: ({ schema, value }) => encoderOf(schema).encode(value),
    open(schema) {
      const chunks = new Chunks();
      return {
        get size() {
          return chunks.size;
        },
        append: (row) => chunks.append(row),
        async finish() {
          const marker = random.bytes(SYNC_MARKER_SIZE);
          const metadata = ['avro.schema', encoderOf(schema).schemaText, 'avro.codec', codec].flatMap(string);
          const parts = [MAGIC, long(2), ...metadata, long(0), marker];
          for (const { bytes, rowCount } of chunks.finish()) {
            const block = await CODECS[codec](bytes, clock);
            parts.push(long(rowCount), long(block.length), block, marker);
          }
          return parts;
        },
      };
    },
  };
}
