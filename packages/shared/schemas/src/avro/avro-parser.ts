/**
 * Parses the JSON of an Avro schema into types. As in Avro 1.12 for Java, a name may be used before its definition, and
 * an identical definition may be repeated. The characters of names are not checked here, because registries hold old
 * schemas with invalid names.
 *
 * Source: the Avro specification 1.12, and org.apache.avro.Schema.Parser where the specification is silent.
 */
import {
  formatJson,
  isJsonArray,
  isJsonObject,
  type JsonNode,
  JsonNumber,
  type JsonObject,
} from '../json/json-text.ts';
import { boundedName, SchemaError } from '../schema.ts';
import { isSameDefinition } from './avro-definition.ts';
import {
  AVRO_PRIMITIVES,
  type AvroField,
  type AvroNamedType,
  type AvroPrimitiveName,
  type AvroProperties,
  type AvroRecord,
  type AvroType,
  avroTypeName,
  namespaceOf,
} from './avro-type.ts';

const MAX_DEPTH = 500;

const RESERVED = ['type', 'name', 'namespace', 'doc', 'aliases', 'fields', 'items', 'values', 'symbols', 'size'];
const ENUM_RESERVED = ['type', 'name', 'namespace', 'doc', 'aliases', 'symbols', 'default'];
const FIELD_RESERVED = ['type', 'name', 'doc', 'aliases', 'default', 'order'];

/** The JSON of a named type, and its enclosing namespace. */
type Definition = readonly [node: JsonObject, enclosing: string];

export class AvroParser {
  readonly #names: Map<string, AvroNamedType>;
  /**
   * The definitions parsed so far. A forward reference parses a definition early, and the parser must reuse that type
   * when it reaches the definition.
   */
  readonly #parsed = new Map<JsonObject, AvroNamedType>();
  readonly #repeated: AvroNamedType[] = [];
  #document: JsonNode = null;
  /**
   * The definitions in the current document, by full name. The parser collects them when it first meets an unknown
   * name.
   */
  #definitions: ReadonlyMap<string, Definition> | undefined;
  #depth = 0;

  /** The parser adds every named type that it parses to `names`. */
  constructor(names: Map<string, AvroNamedType>) {
    this.#names = names;
  }

  /**
   * Parses one schema document. It may refer to the named types of documents that were parsed earlier.
   *
   * @throws SchemaError
   */
  parse(document: JsonNode): AvroType {
    this.#document = document;
    this.#definitions = undefined;
    const root = this.#type(document, '');
    for (const type of this.#repeated.splice(0))
      if (!isSameDefinition(type, this.#names.get(type.fullName)!))
        throw new SchemaError(`Can't redefine: ${type.fullName}`);
    return root;
  }

  #type(node: JsonNode | undefined, namespace: string): AvroType {
    if (++this.#depth > MAX_DEPTH) throw new SchemaError(`The schema is nested deeper than ${MAX_DEPTH} levels`);
    const type = this.#parse(node, namespace);
    this.#depth--;
    return type;
  }

  #parse(node: JsonNode | undefined, namespace: string): AvroType {
    if (typeof node === 'string') return this.#lookUp(node, namespace);
    if (isJsonArray(node)) return this.#union(node, namespace);
    if (!isJsonObject(node)) throw new SchemaError(`Not a type: ${textOf(node)}`);

    const parsed = this.#parsed.get(node);
    if (parsed !== undefined) return parsed;
    const type = node.get('type');

    switch (type) {
      case 'record':
      case 'error':
        return this.#record(node, namespace);
      case 'enum':
        return this.#enum(node, namespace);
      case 'fixed':
        return this.#fixed(node, namespace);
      case 'array':
        return { type, items: this.#type(node.get('items'), namespace), properties: otherThan(RESERVED, node) };
      case 'map':
        return { type, values: this.#type(node.get('values'), namespace), properties: otherThan(RESERVED, node) };
    }

    if (typeof type !== 'string') throw new SchemaError(`No type: ${textOf(node)}`);
    if (!AVRO_PRIMITIVES.has(type)) return this.#lookUp(type, namespace);
    return { type: type as AvroPrimitiveName, properties: otherThan(RESERVED, node) };
  }

  #lookUp(name: string, namespace: string): AvroType {
    if (AVRO_PRIMITIVES.has(name)) return { type: name as AvroPrimitiveName, properties: NO_PROPERTIES };
    const fullName = qualified(name, namespace);
    const known = this.#names.get(fullName) ?? this.#names.get(name);
    if (known !== undefined) return known;
    this.#definitions ??= definitionsIn(this.#document, '', new Map());
    const later = this.#definitions.get(fullName) ?? this.#definitions.get(name);
    if (later === undefined) throw new SchemaError(`Undefined name: ${JSON.stringify(name)}`);
    return this.#type(...later);
  }

  #union(nodes: readonly JsonNode[], namespace: string): AvroType {
    const branches = nodes.map((node) => this.#type(node, namespace));
    const names = new Set<string>();
    for (const branch of branches) {
      const name = avroTypeName(branch);
      if (name === 'union') throw new SchemaError('A union must not contain another union directly');
      if (names.has(name)) throw new SchemaError(`Duplicate in union: ${name}`);
      names.add(name);
    }
    return { type: 'union', branches };
  }

  #record(node: JsonObject, enclosing: string): AvroType {
    const fields: AvroField[] = [];
    const record: AvroRecord = {
      type: 'record',
      isError: node.get('type') === 'error',
      ...describe(node, enclosing),
      fields,
      properties: otherThan(RESERVED, node),
    };
    const defined = this.#define(node, record);
    const nodes = node.get('fields');
    if (!isJsonArray(nodes)) throw new SchemaError(`Record ${record.fullName} has no fields`);

    const names = new Set<string>();
    for (const field of nodes) {
      const parsed = this.#field(field, record.fullName);
      if (names.has(parsed.name)) throw new SchemaError(`Duplicate field ${parsed.name} in record ${record.fullName}`);
      names.add(parsed.name);
      fields.push(parsed);
    }

    return defined;
  }

  #field(node: JsonNode, record: string): AvroField {
    if (!isJsonObject(node)) throw new SchemaError(`Not a field of ${record}: ${textOf(node)}`);
    const name = node.get('name');
    if (typeof name !== 'string') throw new SchemaError(`A field of ${record} has no name`);
    const order = textIn(node, 'order')?.toLowerCase() ?? 'ascending';
    if (order !== 'ascending' && order !== 'descending' && order !== 'ignore')
      throw new SchemaError(`Invalid order of ${record}.${name}: ${order}`);
    if (!node.has('type')) throw new SchemaError(`No type: ${record}.${name}`);
    return {
      name,
      type: this.#type(node.get('type'), namespaceOf(record)),
      doc: textIn(node, 'doc'),
      default: node.get('default'),
      order,
      aliases: textsIn(node, 'aliases'),
      properties: otherThan(FIELD_RESERVED, node),
    };
  }

  #enum(node: JsonObject, enclosing: string): AvroType {
    const named = describe(node, enclosing);
    const { fullName } = named;
    const symbols = textsIn(node, 'symbols');
    if (!node.has('symbols')) throw new SchemaError(`Enum ${fullName} has no symbols`);
    if (new Set(symbols).size < symbols.length) throw new SchemaError(`Duplicate symbol in enum ${fullName}`);
    const fallback = textIn(node, 'default');
    if (fallback !== undefined && !symbols.includes(fallback))
      throw new SchemaError(`The default ${fallback} is not a symbol of enum ${fullName}`);
    const properties = otherThan(ENUM_RESERVED, node);
    return this.#define(node, { type: 'enum', ...named, symbols, default: fallback, properties });
  }

  #fixed(node: JsonObject, enclosing: string): AvroType {
    const named = describe(node, enclosing);
    const size = node.get('size');
    if (!(size instanceof JsonNumber) || !size.isInteger || size.text.startsWith('-'))
      throw new SchemaError(`Invalid size of ${named.fullName}: ${textOf(size)}`);
    return this.#define(node, {
      type: 'fixed',
      ...named,
      size: Number(size.text),
      properties: otherThan(RESERVED, node),
    });
  }

  /**
   * Registers a named type and returns the first definition of its name. `parse` later checks that repeated definitions
   * are identical.
   */
  #define(node: JsonObject, type: AvroNamedType): AvroNamedType {
    const first = this.#names.get(type.fullName) ?? type;
    if (first !== type) this.#repeated.push(type);
    this.#names.set(type.fullName, first);
    this.#parsed.set(node, first);
    return first;
  }
}

/** Adds the first definition of each name to `found`. */
function definitionsIn(
  node: JsonNode | undefined,
  enclosing: string,
  found: Map<string, Definition>,
): Map<string, Definition> {
  if (isJsonArray(node)) for (const branch of node) definitionsIn(branch, enclosing, found);
  if (!isJsonObject(node)) return found;
  const type = node.get('type');
  if (type === 'array' || type === 'map')
    return definitionsIn(node.get(type === 'map' ? 'values' : 'items'), enclosing, found);
  if (type !== 'record' && type !== 'error' && type !== 'enum' && type !== 'fixed') return found;
  const { fullName } = describe(node, enclosing);
  if (!found.has(fullName)) found.set(fullName, [node, enclosing]);
  const fields = node.get('fields');
  for (const field of isJsonArray(fields) ? fields : [])
    if (isJsonObject(field)) definitionsIn(field.get('type'), namespaceOf(fullName), found);
  return found;
}

const NO_PROPERTIES: AvroProperties = new Map();

/** Returns the attributes that all named types have. */
function describe(
  node: JsonObject,
  enclosing: string,
): { fullName: string; aliases: readonly string[]; doc: string | undefined } {
  const name = textIn(node, 'name');
  if (name === undefined) throw new SchemaError(`No name in schema: ${textOf(node)}`);
  const fullName = boundedName(qualified(name, textIn(node, 'namespace') ?? enclosing));
  if (AVRO_PRIMITIVES.has(fullName)) throw new SchemaError(`Schemas may not be named after primitives: ${fullName}`);
  const aliases = textsIn(node, 'aliases').map((alias) => qualified(alias, namespaceOf(fullName)));
  return { fullName, aliases, doc: textIn(node, 'doc') };
}

function qualified(name: string, namespace: string): string {
  if (name.startsWith('.')) return name.slice(1);
  return name.includes('.') || namespace === '' ? name : `${namespace}.${name}`;
}

function textIn(node: JsonObject, attribute: string): string | undefined {
  const value = node.get(attribute);
  return typeof value === 'string' ? value : undefined;
}

function textsIn(node: JsonObject, attribute: string): readonly string[] {
  const value = node.get(attribute);
  if (value === undefined) return [];
  if (!isJsonArray(value) || !value.every((element) => typeof element === 'string'))
    throw new SchemaError(`${attribute} must be a list of strings: ${textOf(value)}`);
  return value;
}

function otherThan(reserved: readonly string[], node: JsonObject): AvroProperties {
  const properties = [...node].filter(([name]) => !reserved.includes(name));
  return properties.length === 0 ? NO_PROPERTIES : new Map(properties);
}

function textOf(node: JsonNode | undefined): string {
  return node === undefined ? 'nothing' : formatJson(node).slice(0, 200);
}
