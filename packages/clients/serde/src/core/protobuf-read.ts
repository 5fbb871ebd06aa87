import { type ProtobufSchema, protobufRuntime } from '@skarab/schemas';
import { withShortFloats } from './protobuf-json.ts';
import { checkDecodedSize } from './protobuf-size.ts';

/** Decodes the message with this full name to Protobuf's JSON mapping. */
export function readProtobufJson(schema: ProtobufSchema, name: string, payload: Uint8Array): unknown {
  const message = schema.message(name);
  const { fromBinary, toJson } = protobufRuntime();
  checkDecodedSize(message, payload, schema.types);
  const options = { alwaysEmitImplicit: true, registry: schema.types };
  return withShortFloats(message, toJson(message, fromBinary(message, payload), options));
}

/** Returns the full names of the messages that the file declares, including the nested ones. */
export function messageNamesOf({ file }: ProtobufSchema): string[] {
  const namesIn = (messages: typeof file.messageType, scope: string): string[] =>
    messages
      .filter(({ options }) => !options?.mapEntry)
      .flatMap(({ name, nestedType }) => [scope + name, ...namesIn(nestedType, `${scope}${name}.`)]);
  return namesIn(file.messageType, file.package === '' ? '' : `${file.package}.`);
}
