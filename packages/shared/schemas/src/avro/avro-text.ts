/**
 * Writes Avro types as JSON, byte for byte as org.apache.avro.Schema.toString does. A type is defined where it is first
 * used.
 */
import { formatJson, type JsonNode, JsonNumber } from '../json/json-text.ts';
import { SchemaError } from '../schema.ts';
import {
  type AvroField,
  type AvroNamedType,
  type AvroProperties,
  type AvroType,
  isNamed,
  namespaceOf,
} from './avro-type.ts';

export interface AvroTextOptions {
  /** Full names of types that are defined elsewhere. */
  readonly known: Iterable<string>;
  /** Omits empty docs, and writes the default 1 of a double as 1.0. */
  readonly isNormalized: boolean;
  /** Sorts aliases and properties. Default: `isNormalized`. */
  readonly isSorted?: boolean;
}

type Members = Record<string, JsonNode | undefined>;

export function formatAvro(root: AvroType, { known, isNormalized, isSorted = isNormalized }: AvroTextOptions): string {
  const defined = new Set(known);

  function nodeOf(type: AvroType, namespace: string): JsonNode {
    if (type.type === 'union') return type.branches.map((branch) => nodeOf(branch, namespace));
    if (isNamed(type)) return namedNodeOf(type, namespace);
    const properties = propertiesOf(type.properties);
    if (type.type === 'array') return objectOf({ type: 'array', items: nodeOf(type.items, namespace) }, properties);
    if (type.type === 'map') return objectOf({ type: 'map', values: nodeOf(type.values, namespace) }, properties);
    return properties.length === 0 ? type.type : objectOf({ type: type.type }, properties);
  }

  function namedNodeOf(type: AvroNamedType, enclosing: string): JsonNode {
    const { fullName } = type;
    if (defined.has(fullName)) return relative(fullName, enclosing);
    defined.add(fullName);
    const namespace = namespaceOf(fullName);
    const head: Members = {
      type: type.type === 'record' && type.isError ? 'error' : type.type,
      name: relative(fullName, namespace),
      namespace: namespace === enclosing ? undefined : namespace,
      doc: isNormalized && type.doc === '' ? undefined : type.doc,
    };
    const aliases = listOf(type.aliases, (alias) => relative(alias, namespace));
    return objectOf({ ...head, ...bodyOf(type, namespace) }, propertiesOf(type.properties), { aliases });
  }

  function bodyOf(type: AvroNamedType, namespace: string): Members {
    if (type.type === 'enum') return { symbols: type.symbols, default: type.default };
    if (type.type === 'fixed') return { size: new JsonNumber(String(type.size)) };
    return { fields: type.fields.map((field) => fieldNodeOf(field, namespace)) };
  }

  function fieldNodeOf({ name, type, doc, default: value, order, aliases, properties }: AvroField, namespace: string) {
    const members: Members = {
      name,
      type: nodeOf(type, namespace),
      doc,
      default: isNormalized ? withFraction(type, value) : value,
      order: order === 'ascending' ? undefined : order,
      aliases: listOf(aliases, (alias) => alias),
    };
    return objectOf(members, propertiesOf(properties));
  }

  function listOf(names: readonly string[], shorten: (name: string) => string): JsonNode | undefined {
    if (names.length === 0) return undefined;
    return (isSorted ? [...names].sort() : names).map(shorten);
  }

  function propertiesOf(properties: AvroProperties): [string, JsonNode][] {
    return isSorted ? [...properties].sort(([a], [b]) => rank(a) - rank(b) || (a < b ? -1 : 1)) : [...properties];
  }

  try {
    return formatJson(nodeOf(root, ''));
  } catch (error) {
    // A RangeError is a stack overflow. A long chain of named types that refer to each other can cause one.
    if (error instanceof RangeError) throw new SchemaError('The schema is too complex', { cause: error });
    throw error;
  }
}

function withFraction(type: AvroType, value: JsonNode | undefined): JsonNode | undefined {
  const first = type.type === 'union' ? type.branches[0] : type;
  const isFloat = first?.type === 'float' || first?.type === 'double';
  return isFloat && value instanceof JsonNumber && value.isInteger ? new JsonNumber(`${value.text}.0`) : value;
}

/** Sorting puts the attributes of logical types first, in the reverse order of this list. */
const LOGICAL = ['scale', 'precision', 'logicalType'];

function rank(property: string): number {
  return -LOGICAL.indexOf(property);
}

function relative(fullName: string, namespace: string): string {
  return namespaceOf(fullName) === namespace ? fullName.slice(namespace === '' ? 0 : namespace.length + 1) : fullName;
}

function objectOf(members: Members, properties: readonly [string, JsonNode][], last: Members = {}): JsonNode {
  const all = [...Object.entries(members), ...properties, ...Object.entries(last)];
  return new Map(all.filter((member): member is [string, JsonNode] => member[1] !== undefined));
}
