/**
 * Rules for the definitions of named Avro types. Source: org.apache.avro.ParseContext and NameValidator.
 */
import { isSameJson, type JsonNode } from '../json/json-text.ts';
import { SchemaError } from '../schema.ts';
import { type AvroNamedType, type AvroType, isNamed } from './avro-type.ts';

const NAME = /^[\p{L}_][\p{L}\p{N}_]*$/u;

/** @throws SchemaError if the name of the type, of a field or of a symbol has a character that Avro forbids. */
export function checkNames(type: AvroNamedType): void {
  const fields = type.type === 'record' ? type.fields.map(({ name }) => name) : [];
  const symbols = type.type === 'enum' ? type.symbols : [];
  const invalid = [...type.fullName.split('.'), ...fields, ...symbols].find((name) => !NAME.test(name));
  if (invalid !== undefined) throw new SchemaError(`Invalid name: ${JSON.stringify(invalid)}`);
}

/** Returns whether two definitions of a name describe the same type. Documentation and aliases may differ. */
export function isSameDefinition(one: AvroNamedType, other: AvroNamedType): boolean {
  return isSameJson([one.type, one.properties, bodyOf(one)], [other.type, other.properties, bodyOf(other)]);
}

function bodyOf(type: AvroNamedType): JsonNode {
  if (type.type === 'enum') return type.symbols;
  if (type.type === 'fixed') return String(type.size);
  return type.fields.map((field) => {
    const defaults = field.default === undefined ? [] : [field.default];
    return [field.name, useOf(field.type), defaults, field.order, field.properties];
  });
}

/**
 * Returns a JSON description of a type, for comparison. A named type is represented only by its name, because its
 * definitions are compared separately.
 */
function useOf(type: AvroType): JsonNode {
  if (isNamed(type)) return type.fullName;
  if (type.type === 'union') return type.branches.map(useOf);
  if (type.type === 'array') return [type.type, type.properties, useOf(type.items)];
  return [type.type, type.properties, type.type === 'map' ? useOf(type.values) : null];
}
