/**
 * What the wire format says about a Protobuf field. A map is a repeated message with the fields 1 and 2.
 */
import type { DescEnum, DescField, DescMessage, ScalarType } from '@bufbuild/protobuf';
import { scalarNameOf } from '../protobuf/scalar-types.ts';

export interface ProtobufField {
  readonly number: number;
  /** A scalar such as `int32`, or `enum`, `message` or `group`. */
  readonly kind: string;
  /** Undefined for scalars and maps. */
  readonly type: DescMessage | DescEnum | undefined;
  /** The key and the value of a map. */
  readonly entry: readonly ProtobufField[] | undefined;
  readonly isRepeated: boolean;
  /** The values of a repeated number are written as one. */
  readonly isPacked: boolean;
  readonly isRequired: boolean;
}

/** LEGACY_REQUIRED of google.protobuf.FeatureSet.FieldPresence. */
const REQUIRED = 3;

/** Kinds of the same group are written alike. */
const WIRE_GROUPS: readonly (readonly string[])[] = [
  ['int32', 'int64', 'uint32', 'uint64', 'bool', 'enum'],
  ['sint32', 'sint64'],
  ['fixed32', 'sfixed32'],
  ['fixed64', 'sfixed64'],
  ['string', 'bytes'],
];

/** Returns the same name for kinds that are written alike. */
export function wireGroupOf(kind: string): string {
  return WIRE_GROUPS.find((group) => group.includes(kind))?.[0] ?? kind;
}

/** Packages are not written, so the types of fields may move to another one. */
export function localNameOf({ typeName, file }: DescMessage | DescEnum): string {
  const { package: scope } = file.proto;
  return scope === '' ? typeName : typeName.slice(scope.length + 1);
}

export function protobufFieldOf(field: DescField): ProtobufField {
  const isMap = field.fieldKind === 'map';
  const isGroup = !isMap && field.message !== undefined && field.delimitedEncoding;
  const { kind, type, entry } = isMap
    ? { kind: 'message', type: undefined, entry: entryOf(field) }
    : typeOf(field, isGroup);
  return {
    kind,
    type,
    entry,
    number: field.number,
    isRepeated: isMap || field.fieldKind === 'list',
    isPacked: field.fieldKind === 'list' && field.packed,
    isRequired: field.presence === REQUIRED,
  };
}

function entryOf(field: DescField & { fieldKind: 'map' }): readonly ProtobufField[] {
  const single = { isRepeated: false, isPacked: false, isRequired: false };
  const key = { kind: scalarName(field.mapKey), type: undefined, entry: undefined };
  return [
    { number: 1, ...key, ...single },
    { number: 2, ...typeOf(field, false), ...single },
  ];
}

function typeOf({ message, enum: type, scalar }: DescField, isGroup: boolean) {
  if (message !== undefined) return { kind: isGroup ? 'group' : 'message', type: message, entry: undefined };
  if (type !== undefined) return { kind: 'enum', type, entry: undefined };
  return { kind: scalarName(scalar!), type: undefined, entry: undefined };
}

/** The numbers of ScalarType are those of FieldDescriptorProto.Type. */
function scalarName(type: ScalarType): string {
  return scalarNameOf(type as number);
}
