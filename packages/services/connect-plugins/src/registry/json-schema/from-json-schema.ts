/** Maps a JSON Schema to a Connect schema. Source: io.confluent.connect.json.JsonSchemaData. */
import { DataError, type PrimitiveType, type Schema, schemaOf } from '@skarab/connector';
import {
  isJsonArray,
  isJsonObject,
  type JsonNode,
  JsonNumber,
  type JsonObject,
  JsonReferences,
  type JsonSchema,
} from '@skarab/schemas';
import { JsonCursor } from '../../core/json/json-cursor.ts';
import type { JsonReader } from '../../core/json/json-reader.ts';
import { SchemaExpansionGuard, withDetails } from '../connect-format.ts';
import type { JsonSchemaSettings } from '../registry-settings.ts';
import { ENUM, ONE_OF } from './json-dialect.ts';

const NUMBER_TYPES: readonly PrimitiveType[] = ['int8', 'int16', 'int32', 'int64', 'float32', 'float64', 'bytes'];
/** The annotation keywords, which describe a schema without constraining its values. */
const ANNOTATIONS = ['title', 'description', 'default', 'connect.version', 'connect.parameters'];

const asString = (node: JsonNode | undefined): string | undefined => (typeof node === 'string' ? node : undefined);
const numberOf = (node: JsonNode | undefined): number | undefined =>
  node instanceof JsonNumber ? Number(node.text) : undefined;
const listOf = (node: JsonNode | undefined): readonly JsonNode[] => (isJsonArray(node) ? node : []);
const entriesOf = (node: JsonNode | undefined): [string, JsonNode][] => (isJsonObject(node) ? [...node] : []);
const isNull = (node: JsonNode): boolean => isJsonObject(node) && node.get('type') === 'null';

function nodeText(node: JsonNode): string {
  if (node instanceof JsonNumber) return node.text;
  if (isJsonArray(node)) return `[${node.map(nodeText).join()}]`;
  return isJsonObject(node)
    ? `{${[...node].map(([name, part]) => `${JSON.stringify(name)}:${nodeText(part)}`).join()}}`
    : JSON.stringify(node);
}

/**
 * Maps the nodes of one JSON Schema to Connect schemas.
 *
 * @throws DataError for a schema that Connect's data model cannot express.
 */
export class JsonSchemaMapper {
  readonly #references = new JsonReferences();
  readonly #guard = new SchemaExpansionGuard();
  readonly #settings: JsonSchemaSettings;
  readonly #reader: JsonReader;

  /** `reader` parses the schema's default values. */
  constructor(schema: JsonSchema, settings: JsonSchemaSettings, reader: JsonReader) {
    this.#references.add(schema);
    this.#settings = settings;
    this.#reader = reader;
  }

  map(node: JsonNode | undefined): Schema {
    if (!isJsonObject(node)) throw new DataError('A subschema has no type');

    return this.#guard.within(node, () => {
      if (node.has('$ref')) return this.map(this.#references.targetOf(node)?.target);
      const shape = this.#shape(node);
      const parameters = entriesOf(node.get('connect.parameters')).filter(
        (entry): entry is [string, string] => typeof entry[1] === 'string',
      );
      const schema = withDetails(shape, {
        name: shape.name ?? asString(node.get('title')),
        version: numberOf(node.get('connect.version')),
        doc: asString(node.get('description')),
        parameters: Object.fromEntries(parameters),
      });
      const fallback = node.get('default') ?? null;
      return fallback === null
        ? schema
        : { ...schema, defaultValue: this.#reader.read(schema, new JsonCursor(nodeText(fallback))) };
    });
  }

  #shape(node: JsonObject): Schema {
    const type = node.get('type');
    const connectType = node.get('connect.type');
    const branches = node.get('oneOf') ?? node.get('anyOf');
    if (branches !== undefined && !node.has('properties')) return this.#union(listOf(branches));
    if (branches !== undefined) throw new DataError('An object has properties of its own and alternatives');
    if (isJsonArray(type)) {
      const rest = [...node].filter(([keyword]) => !ANNOTATIONS.includes(keyword));
      return this.#union(type.map((one) => new Map([...rest, ['type', one]])));
    }

    const symbols = node.has('const') ? [node.get('const')!] : listOf(node.get('enum'));
    if (symbols.length > 0 && symbols.every((symbol) => symbol === null || typeof symbol === 'string'))
      return enumOf(symbols);
    if (type === 'boolean') return { type };
    if (type === 'string') return { type: connectType === 'bytes' ? 'bytes' : 'string' };
    if (type === 'integer' || type === 'number')
      return {
        type: NUMBER_TYPES.find((known) => known === connectType) ?? (type === 'integer' ? 'int64' : 'float64'),
      };

    if (type === 'array') return this.#array(node);
    if (connectType === 'map' || (!node.has('properties') && isJsonObject(node.get('additionalProperties'))))
      return schemaOf.map(schemaOf.string(), this.map(node.get('additionalProperties')));
    return this.#object(node);
  }

  #array(node: JsonObject): Schema {
    const items = this.map(node.get('items'));
    if (node.get('connect.type') !== 'map' || items.type !== 'struct') return schemaOf.array(items);
    const [keys, values] = ['key', 'value'].map((wanted) => items.fields.find(({ name }) => name === wanted)?.schema);
    if (keys === undefined || values === undefined)
      throw new DataError('The entries of a map must have the properties key and value');
    return schemaOf.map(keys, values);
  }

  #object(node: JsonObject): Schema {
    const parts = listOf(node.get('allOf')).map((part) => this.map(part));
    if (!node.has('properties') && parts.length === 1) return parts[0]!;
    if ((!node.has('properties') && parts.length === 0) || parts.some(({ type }) => type !== 'struct'))
      throw new DataError('A subschema allows values of any shape');
    const required = listOf(node.get('required'));
    const own = entriesOf(node.get('properties')).map(([name, part], position) => {
      const optional = (this.#settings['use.optional.for.nonrequired'] && !required.includes(name)) || undefined;
      const index = (isJsonObject(part) ? numberOf(part.get('connect.index')) : undefined) ?? position;
      return { index, field: { name, schema: withDetails(this.map(part), { optional }) } };
    });
    const fields = [
      ...parts.flatMap((part) => (part.type === 'struct' ? part.fields : [])),
      ...own.sort((one, other) => one.index - other.index).map(({ field }) => field),
    ];
    return schemaOf.struct([...new Map(fields.map((field) => [field.name, field])).values()]);
  }

  #union(branches: readonly JsonNode[]): Schema {
    const members = branches.filter((branch) => !isNull(branch)).map((branch) => this.map(branch));
    const optional = members.length < branches.length || undefined;
    if (members.length === 1 && (optional || this.#settings['flatten.singleton.unions']))
      return withDetails(members[0]!, { optional });
    const fields = members.map((member, index) => ({
      name: `${ONE_OF}.field.${index}`,
      schema: { ...member, optional: true },
    }));
    return withDetails(schemaOf.struct(fields, { name: ONE_OF }), { optional });
  }
}

function enumOf(symbols: readonly JsonNode[]): Schema {
  const names = symbols.map((symbol) => asString(symbol) ?? '<NULL>');
  const parameters = { [ENUM]: '', ...Object.fromEntries(names.map((name) => [`${ENUM}.${name}`, name])) };
  return withDetails(schemaOf.string({ parameters }), { optional: symbols.includes(null) || undefined });
}
