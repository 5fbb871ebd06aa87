/**
 * The types of an Avro schema as a graph: each use of a name refers to the same object, so recursive schemas are
 * cyclic.
 */
import type { JsonNode } from '../json/json-text.ts';

/** Any Avro type. The property `type` identifies the kind. */
export type AvroType = AvroPrimitive | AvroArray | AvroMap | AvroUnion | AvroNamedType;
/** A type that has a name, by which other types can refer to it. */
export type AvroNamedType = AvroRecord | AvroEnum | AvroFixed;

export type AvroPrimitiveName = 'null' | 'boolean' | 'int' | 'long' | 'float' | 'double' | 'bytes' | 'string';

export const AVRO_PRIMITIVES: ReadonlySet<string> = new Set<AvroPrimitiveName>([
  ...(['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string'] as const),
]);

/** A type's extra attributes, keyed by name. These are custom attributes and the attributes of logical types. */
export type AvroProperties = ReadonlyMap<string, JsonNode>;

export interface AvroPrimitive {
  readonly type: AvroPrimitiveName;
  readonly properties: AvroProperties;
}

export interface AvroArray {
  readonly type: 'array';
  readonly items: AvroType;
  readonly properties: AvroProperties;
}

export interface AvroMap {
  readonly type: 'map';
  readonly values: AvroType;
  readonly properties: AvroProperties;
}

export interface AvroUnion {
  readonly type: 'union';
  readonly branches: readonly AvroType[];
}

interface Named {
  /** The name including the namespace: `com.acme.Order`. */
  readonly fullName: string;
  /** The aliases, as full names. */
  readonly aliases: readonly string[];
  readonly doc: string | undefined;
  readonly properties: AvroProperties;
}

/** A record. `isError` is true if the schema declares it with the type `error`. */
export interface AvroRecord extends Named {
  readonly type: 'record';
  readonly isError: boolean;
  readonly fields: readonly AvroField[];
}

export interface AvroField {
  readonly name: string;
  readonly type: AvroType;
  readonly doc: string | undefined;
  /** The default value, or undefined if the field has none. Null is a real default. */
  readonly default: JsonNode | undefined;
  readonly order: 'ascending' | 'descending' | 'ignore';
  readonly aliases: readonly string[];
  readonly properties: AvroProperties;
}

export interface AvroEnum extends Named {
  readonly type: 'enum';
  readonly symbols: readonly string[];
  /** The symbol that a reader uses in place of a symbol that it does not know. */
  readonly default: string | undefined;
}

export interface AvroFixed extends Named {
  readonly type: 'fixed';
  /** The size of each value, in bytes. */
  readonly size: number;
}

/** Returns whether the type is a record, an enum or a fixed. */
export function isNamed(type: AvroType): type is AvroNamedType {
  return type.type === 'record' || type.type === 'enum' || type.type === 'fixed';
}

/**
 * Returns the name that identifies a type within a union: the full name of a named type, or else the kind, such as
 * `int` or `array`.
 */
export function avroTypeName(type: AvroType): string {
  return isNamed(type) ? type.fullName : type.type;
}

export function namespaceOf(fullName: string): string {
  return fullName.slice(0, Math.max(0, fullName.lastIndexOf('.')));
}
