import { protobufRuntime } from './runtime.ts';

type FieldType = import('@bufbuild/protobuf/wkt').FieldDescriptorProto_Type;

/** The types that the key of a map may have. */
export const MAP_KEYS: ReadonlySet<string> = new Set([
  'int32',
  'int64',
  'uint32',
  'uint64',
  'sint32',
  'sint64',
  'fixed32',
  'fixed64',
  'sfixed32',
  'sfixed64',
  'bool',
  'string',
]);

const SCALARS: ReadonlySet<string> = new Set([...MAP_KEYS, 'double', 'float', 'bytes', 'group']);

/** Returns the field type for the name of a scalar, or undefined for the names of messages and enums. */
export function fieldTypeOf(name: string): FieldType | undefined {
  if (!SCALARS.has(name)) return undefined;
  const { FieldDescriptorProto_Type: Type } = protobufRuntime();
  return Type[name.toUpperCase() as keyof typeof Type];
}

export function scalarNameOf(type: FieldType): string {
  return protobufRuntime().FieldDescriptorProto_Type[type].toLowerCase();
}
