/** Maps a Connect schema to a JSON Schema. Source: io.confluent.connect.json.JsonSchemaData. */
import { parseWithSource, rawJSON } from '@skarab/base/json';
import { LogicalType, type Schema } from '@skarab/connector';
import { hashedFields, inHashOrder } from '../../core/data/hash-order.ts';
import type { Fields } from '../../core/data/values.ts';
import type { JsonWriter } from '../../core/json/json-writer.ts';
import { symbolsOf } from '../connect-format.ts';
import type { JsonSchemaSettings } from '../registry-settings.ts';
import { ENUM, entriesSchema, isUnion, NAMESPACE } from './json-dialect.ts';

const NULL = { type: 'null' };

/** Returns a function that converts a Connect schema to a JSON Schema string. `writer` serializes default values. */
export function jsonSchemaMapper(settings: JsonSchemaSettings, writer: JsonWriter): (schema: Schema) => string {
  function nodeOf(schema: Schema, index?: number): Fields {
    const nulls = schema.optional ? [NULL] : [];
    if (isUnion(schema))
      return {
        'connect.index': index,
        oneOf: [...nulls, ...schema.fields.map((field, at) => required(field.schema, at))],
      };
    return schema.optional ? { 'connect.index': index, oneOf: [NULL, required(schema)] } : required(schema, index);
  }

  function required(schema: Schema, index?: number): Fields {
    const parameters = Object.entries(schema.parameters ?? {}).filter(([name]) => !name.startsWith(NAMESPACE));
    const { type, ...shape } = shapeOf(schema);
    // The JVM prints the type of a boolean last.
    const isBoolean = type === 'boolean';
    return {
      ...(!isBoolean && { type }),
      title: schema.name,
      description: schema.doc,
      default: schema.defaultValue === undefined ? undefined : defaultOf(schema),
      'connect.index': index,
      'connect.version': schema.version,
      // The order of the properties decides the schema's ID. The JVM copies the parameters into a map of their own
      // size.
      'connect.type': shape['connect.type'],
      'connect.parameters':
        parameters.length > 0 ? hashedFields(inHashOrder(parameters), parameters.length) : undefined,
      ...shape,
      ...(isBoolean && { type }),
    };
  }

  function defaultOf(schema: Schema): unknown {
    const text = writer.write({ schema, value: schema.defaultValue });
    return parseWithSource(text, (source, value) => (typeof value === 'number' ? rawJSON(source) : value));
  }

  function shapeOf(schema: Schema): Fields {
    switch (schema.type) {
      case 'boolean':
        return { type: 'boolean' };
      case 'string':
        if (schema.parameters?.[ENUM] === undefined) return { type: 'string' };
        return { enum: symbolsOf(schema, ENUM).map(([symbol]) => (symbol === '<NULL>' ? null : symbol)) };
      case 'bytes':
        return {
          type: schema.name === LogicalType.decimal && settings['decimal.format'] === 'NUMERIC' ? 'number' : 'string',
          'connect.type': 'bytes',
        };
      case 'array':
        return { type: 'array', items: nodeOf(schema.items) };
      case 'map': {
        const entries = entriesSchema(schema);
        return {
          'connect.type': 'map',
          ...(entries ? shapeOf(entries) : { type: 'object', additionalProperties: nodeOf(schema.values) }),
        };
      }
      case 'struct':
        return {
          type: 'object',
          additionalProperties: settings['object.additional.properties'] ? undefined : false,
          properties: hashedFields(schema.fields.map((field, index) => [field.name, nodeOf(field.schema, index)])),
        };
      default:
        return { type: schema.type.startsWith('int') ? 'integer' : 'number', 'connect.type': schema.type };
    }
  }

  return (schema) => JSON.stringify(nodeOf(schema));
}
