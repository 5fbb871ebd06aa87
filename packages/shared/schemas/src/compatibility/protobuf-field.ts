/**
 * Describes a Protobuf field as it appears on the wire. There, a map is a repeated message with the key in field 1 and
 * the value in field 2.
 */
import type { DescEnum, DescField, DescMessage } from '@bufbuild/protobuf';
import { scalarNameOf } from '../protobuf/scalar-types.ts';

export interface ProtobufField {
  readonly number: number;
  /** A scalar such as `int32`, or `enum`, `message` or `group`. */
  readonly kind: string;
  /** The message or enum type of the field, or undefined for scalars and maps. */
  readonly type: DescMessage | DescEnum | undefined;
  /** The key and the value of a map. */
  readonly entry: readonly ProtobufField[] | undefined;
  readonly isRepeated: boolean;
  /** True if the field uses packed encoding, which writes all its values as one length-delimited field. */
  readonly isPacked: boolean;
  readonly isRequired: boolean;
}

/** The value of LEGACY_REQUIRED in google.protobuf.FeatureSet.FieldPresence. */
const REQUIRED = 3;

/** Groups of field kinds. Kinds in the same group are compatible on the wire. */
const WIRE_GROUPS: readonly (readonly string[])[] = [
  ['int32', 'int64', 'uint32', 'uint64', 'bool', 'enum'],
  ['sint32', 'sint64'],
  ['fixed32', 'sfixed32'],
  ['fixed64', 'sfixed64'],
  ['string', 'bytes'],
];

/** Returns the name of the kind's group in `WIRE_GROUPS`, or the kind itself if it is in no group. */
export function wireGroupOf(kind: string): string {
  return WIRE_GROUPS.find((group) => group.includes(kind))?.[0] ?? kind;
}

/**
 * Returns the name of a type without its package. The wire format has no packages, so a field's type may move to
 * another package.
 */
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
  const key = { kind: scalarNameOf(field.mapKey as number), type: undefined, entry: undefined };
  return [
    { number: 1, ...key, ...single },
    { number: 2, ...typeOf(field, false), ...single },
  ];
}

function typeOf({ message, enum: type, scalar }: DescField, isGroup: boolean) {
  if (message !== undefined) return { kind: isGroup ? 'group' : 'message', type: message, entry: undefined };
  if (type !== undefined) return { kind: 'enum', type, entry: undefined };
  // ScalarType uses the same numbers as FieldDescriptorProto.Type.
  return { kind: scalarNameOf(scalar as number), type: undefined, entry: undefined };
}
