/** Builds a JSON value in the shape of a schema, as a starting point for a person who writes one. */
import { type AvroType, avroTypeName, logicalNameOf } from '@skarab/schemas';

/** A recursive or crafted schema must not give an endless example. Further values are null. */
const MAX_VALUES = 2000;
const MAX_DEPTH = 12;

const SCALARS: Readonly<Record<string, unknown>> = {
  boolean: false,
  int: 0,
  integer: 0,
  long: 0,
  float: 0,
  double: 0,
  number: 0,
  string: '',
  bytes: '',
};

/** Returns a value in Avro's readable JSON form. An optional value is filled in, unless it would contain itself. */
export function avroExample(root: AvroType): unknown {
  let count = 0;
  const build = (type: AvroType, parents: readonly AvroType[]): unknown => {
    if (++count > MAX_VALUES || parents.length > MAX_DEPTH || parents.includes(type)) return null;
    if (logicalNameOf(type) === 'decimal') return 0;
    const inner = (part: AvroType) => build(part, [...parents, type]);
    switch (type.type) {
      case 'record':
        return Object.fromEntries(type.fields.map((field) => [field.name, inner(field.type)]));
      case 'enum':
        return type.symbols[0];
      case 'fixed':
        return '0'.repeat(Math.min(type.size, 100));
      case 'array':
        return [inner(type.items)].filter((item) => item !== null);
      case 'map':
        return {};
      case 'union': {
        const [first, ...others] = type.branches.filter((branch) => branch.type !== 'null');
        const value = first === undefined ? null : inner(first);
        return others.length === 0 || value === null ? value : { [avroTypeName(first!)]: value };
      }
      default:
        return SCALARS[type.type] ?? null;
    }
  };
  return build(root, []);
}

interface JsonSchemaNode {
  readonly type?: string | readonly string[];
  readonly properties?: Readonly<Record<string, JsonSchemaNode>>;
  readonly items?: JsonSchemaNode;
  readonly const?: unknown;
  readonly default?: unknown;
  readonly enum?: readonly unknown[];
  readonly examples?: readonly unknown[];
  readonly oneOf?: readonly JsonSchemaNode[];
  readonly anyOf?: readonly JsonSchemaNode[];
}

/** The value has the properties and types of the schema. It follows no reference, and may violate constraints. */
export function jsonSchemaExample(schema: unknown, depth = 0): unknown {
  if (typeof schema !== 'object' || schema === null || depth > MAX_DEPTH) return null;
  const node = schema as JsonSchemaNode;
  const given = node.const ?? node.examples?.[0] ?? node.default ?? node.enum?.[0];
  if (given !== undefined) return given;

  const inner = (part: unknown) => jsonSchemaExample(part, depth + 1);
  const type = [node.type].flat().find((name) => name !== 'null');
  if (node.properties !== undefined || type === 'object')
    return Object.fromEntries(Object.entries(node.properties ?? {}).map(([name, part]) => [name, inner(part)]));
  if (type === 'array') return [inner(node.items)].filter((item) => item !== null);
  return SCALARS[type ?? ''] ?? inner((node.oneOf ?? node.anyOf)?.find?.((option) => option.type !== 'null'));
}
