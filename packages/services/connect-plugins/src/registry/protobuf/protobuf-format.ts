/** The Protobuf format of the schema registry converter (ProtobufConverter). */
import { Buffer } from 'node:buffer';
import { BinaryReader, BinaryWriter } from '@bufbuild/protobuf/wire';
import { DataError, type Logger, type Schema } from '@skarab/connector';
import type { ProtobufSchema } from '@skarab/schemas';
import { invalidType, typeCheckOf } from '../../core/data/values.ts';
import type { ConnectFormat } from '../connect-format.ts';
import type { ProtobufSettings } from '../registry-settings.ts';
import { META_FILE, wrapperNameOf } from './protobuf-names.ts';
import { MessageMapper } from './protobuf-reader.ts';
import { ProtobufWriterCompiler } from './protobuf-writer.ts';
import { protoFileText } from './to-proto-file.ts';

/**
 * Chooses the message type to write: the message with the same name as the Connect schema, or else the first message in
 * the .proto file.
 */
function messageNameFor(schema: Schema, file: ProtobufSchema): string {
  if (schema.type !== 'struct') return wrapperNameOf(schema);
  const names = file.file.messageType.map((_, index) => file.messageName([index]));
  return names.find((name) => `.${name}`.endsWith(`.${schema.name}`)) ?? file.messageName([0]);
}

export function protobufFormat(settings: ProtobufSettings, logger: Logger): ConnectFormat {
  const compiler = new ProtobufWriterCompiler(settings, logger);

  return {
    type: 'PROTOBUF',
    schemaText: (schema) => schema && protoFileText(schema, settings),
    writer(schema, target) {
      if (schema === undefined)
        throw new DataError('The value has no schema, and so this converter cannot write it. Use JsonConverter.');
      const file = target as ProtobufSchema;
      const name = messageNameFor(schema, file);
      const fits = typeCheckOf(schema);
      const write = compiler.message(schema, file.message(name));
      return {
        indexes: file.messageIndexes(name),
        write(value, prefix) {
          if (!fits(value)) throw invalidType(schema, value);
          const writer = new BinaryWriter();
          write(writer, value as never);
          return Buffer.concat([prefix, writer.finish()]);
        },
      };
    },
    reader(written, indexes) {
      const file = written as ProtobufSchema;
      // Add the missing import. Confluent's converter uses `confluent.field_meta` without importing it, and linking
      // would drop the unknown option.
      if (!file.file.dependency.includes(META_FILE)) file.file.dependency.push(META_FILE);
      const { schema, read } = new MessageMapper(settings).root(file.message(file.messageName(indexes)));
      return (bytes, at) => ({ schema, value: read(new BinaryReader(bytes.subarray(at)), bytes.length - at) });
    },
  };
}
