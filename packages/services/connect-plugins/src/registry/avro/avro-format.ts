/** The Avro format of the schema registry converter (AvroConverter). */
import { Buffer } from 'node:buffer';
import type { Logger } from '@skarab/connector';
import type { AvroSchema } from '@skarab/schemas';
import { AvroInput, AvroOutput } from '@skarab/serde/format';
import { defaultWarning } from '../../default-warning.ts';
import { type ConnectFormat, KEEP_NULLS } from '../connect-format.ts';
import type { AvroSettings } from '../registry-settings.ts';
import type { AvroMapping } from './avro-names.ts';
import { AvroTypeMapper, isAnything, readAnything } from './avro-reader.ts';
import { AvroWriterCompiler } from './avro-writer.ts';
import { avroSchemaText } from './to-avro-schema.ts';

const NO_PREFIX = new Uint8Array(0);

/** Strips Avro's length prefix. If the whole schema is `bytes`, Confluent's serializer writes the value without it. */
function withoutLength(encoded: Buffer): Buffer {
  return encoded.subarray(encoded.findIndex((byte) => byte < 0x80) + 1);
}

export function avroFormat(settings: AvroSettings, logger: Logger): ConnectFormat {
  const mapping: AvroMapping = {
    hasMetadata: settings['connect.meta.data'],
    isEnhanced: settings['enhanced.avro.schema.support'],
    scrubsNames: settings['scrub.invalid.names'],
    allowsOptionalKeys: settings['allow.optional.map.keys'],
    flattensSingletons: settings['flatten.singleton.unions'],
    replacesNullWithDefault: !settings['ignore.default.for.nullables'],
  };
  const compiler = new AvroWriterCompiler(mapping, defaultWarning(logger, KEEP_NULLS));
  const input = new AvroInput();
  const output = new AvroOutput();

  const withLength = (bytes: Uint8Array): Buffer => {
    output.start(NO_PREFIX);
    output.long(bytes.length);
    output.bytes(bytes);
    return output.finish();
  };

  return {
    type: 'AVRO',
    schemaText: (schema) => avroSchemaText(schema, mapping),
    writer(schema, target) {
      const { root } = target as AvroSchema;
      const compiled = compiler.compile(schema, root);
      const write = (value: unknown, prefix: Uint8Array): Buffer => {
        output.start(prefix);
        compiled(output, value);
        return output.finish();
      };
      return {
        write:
          root.type === 'bytes'
            ? (value, prefix) => Buffer.concat([prefix, withoutLength(write(value, NO_PREFIX))])
            : write,
      };
    },
    connectSchema(registered) {
      const { root } = registered as AvroSchema;
      return isAnything(root) ? undefined : new AvroTypeMapper(mapping).map(root).schema;
    },
    reader(written) {
      const { root } = written as AvroSchema;
      const { schema, read } = isAnything(root)
        ? { schema: undefined, read: readAnything }
        : new AvroTypeMapper(mapping).map(root);
      return (bytes, at) => {
        if (root.type === 'bytes') input.start(withLength(bytes.subarray(at)), 0);
        else input.start(bytes, at);
        try {
          return { schema, value: read(input) };
        } finally {
          input.end();
        }
      };
    },
  };
}
