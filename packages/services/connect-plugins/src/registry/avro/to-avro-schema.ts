/**
 * Maps a Connect schema to the Avro schema that Confluent's converter registers for it.
 * Source: io.confluent.connect.avro.AvroData.
 */

import { shortestFloat } from '@skarab/base/java';
import {
  Decimal,
  type Field,
  LogicalType,
  type MapSchema,
  type Schema,
  type StructSchema,
  stringifyJson,
  WholeFloat,
} from '@skarab/connector';
import { asBuffer, type Fields, fieldOf, scaleOf } from '../../core/data/values.ts';
import { jsonText } from '../../core/json/json-writer.ts';
import { PRECISION, scrubbed, symbolsOf } from '../connect-format.ts';
import {
  ANYTHING,
  AVRO_TYPES,
  type AvroMapping,
  DEFAULT_PRECISION,
  ENUM,
  ENUM_DEFAULT,
  ENUM_DOC,
  FIELD_DEFAULT,
  FIELD_DOC,
  FIXED_SIZE,
  LOGICAL_TYPES,
  MAP_ENTRY,
  NAMESPACE,
  RECORD_DOC,
  UNION,
  UNNAMED,
} from './avro-names.ts';

const defined = (properties: Fields): Fields =>
  Object.fromEntries(Object.entries(properties).filter(([, value]) => value !== undefined));
const optionalField = (name: string, type: unknown): Fields => ({ name, type: ['null', type], default: null });

const ANYTHING_TYPE = {
  type: 'record',
  name: 'Anything',
  namespace: NAMESPACE,
  fields: [
    ...['boolean', 'bytes', 'double', 'float', 'int', 'long', 'string'].map((type) => optionalField(type, type)),
    optionalField('array', { type: 'array', items: ANYTHING }),
    optionalField('map', {
      type: 'array',
      items: { type: 'record', name: 'MapEntry', fields: ['key', 'value'].map((name) => ({ name, type: ANYTHING })) },
    }),
  ],
};

/**
 * Returns the Avro schema as JSON.
 *
 * @throws DataError
 */
export function avroSchemaText(schema: Schema | undefined, mapping: AvroMapping = {}): string {
  return jsonText({ value: schema === undefined ? ANYTHING_TYPE : new SchemaMapper(mapping).typeOf(schema) });
}

class SchemaMapper {
  readonly #mapping: AvroMapping;
  /** The named types defined so far. Avro allows only one definition, and later uses refer to it by name. */
  readonly #defined = new Set<string>();
  /**
   * Maps each prefix of generated names to the unnamed schemas seen so far, as JSON. A schema's index in that list
   * determines its name.
   */
  readonly #generatedNames = new Map<string, string[]>();

  constructor(mapping: AvroMapping) {
    this.#mapping = mapping;
  }

  typeOf(schema: Schema): unknown {
    if (schema.type === 'struct' && schema.name === UNION)
      return [...(schema.optional ? ['null'] : []), ...schema.fields.map((field) => this.#required(field.schema))];
    const type = this.#required(schema);
    if (!schema.optional) return type;
    // Avro requires a union's default to match its first branch, so the order depends on the default.
    return schema.defaultValue === undefined || schema.type === 'struct' ? ['null', type] : [type, 'null'];
  }

  #required(schema: Schema): unknown {
    const base = this.#base(schema);
    if (typeof base === 'string') return base;
    const type = defined({ ...base, ...this.#metadata(schema), logicalType: LOGICAL_TYPES.get(schema.name) });
    for (const [name, value] of Object.entries(schema.parameters ?? {}))
      if (name.startsWith('avro')) type[name] = value;
    return Object.keys(type).length === 1 ? type['type'] : type;
  }

  /** Returns a type's definition, or only its name if it has already been defined. */
  #base(schema: Schema): Fields | string {
    const { name, parameters = {} } = schema;
    if (schema.type === 'array') return { type: 'array', items: this.typeOf(schema.items) };
    if (schema.type === 'map') return this.#map(schema);
    if (schema.type === 'struct') return this.#record(schema);

    if (schema.type === 'string' && this.#mapping.isEnhanced && parameters[ENUM] !== undefined) {
      const short = name?.split('.').at(-1);
      const symbols = symbolsOf(schema, ENUM).map(([symbol]) => symbol);
      return this.#named('enum', parameters[ENUM], () => ({
        doc: parameters[ENUM_DOC + short],
        symbols,
        default: parameters[ENUM_DEFAULT + short],
      }));
    }

    const digits =
      name === LogicalType.decimal
        ? { scale: scaleOf(schema), precision: Number(parameters[PRECISION] ?? DEFAULT_PRECISION) }
        : {};
    if (schema.type !== 'bytes' || name === undefined || parameters[FIXED_SIZE] === undefined)
      return { type: AVRO_TYPES[schema.type], ...digits };

    const fullName = name === LogicalType.decimal ? this.#generateName(name, parameters) : name;
    return this.#named('fixed', fullName, () => ({ size: Number(parameters[FIXED_SIZE]), ...digits }));
  }

  #record(schema: StructSchema): Fields | string {
    const { name, fields, parameters = {} } = schema;
    return this.#named('record', name ?? this.#generateName(UNNAMED, { ...schema, optional: false }), () => ({
      doc: parameters[RECORD_DOC],
      fields: fields.map((field) => this.#field(field, parameters[FIELD_DOC + field.name])),
    }));
  }

  #map(schema: MapSchema): Fields {
    if (this.#isAvroMap(schema)) return { type: 'map', values: this.typeOf(schema.values) };
    const name = schema.name ?? this.#generateName(MAP_ENTRY, [schema.keys, schema.values]);
    const items = this.#named('record', name, () => ({
      fields: [
        this.#field({ name: 'key', schema: schema.keys }),
        this.#field({ name: 'value', schema: schema.values }),
      ],
      'connect.internal.type': name === MAP_ENTRY ? undefined : 'MapEntry',
    }));
    return { type: 'array', items };
  }

  #isAvroMap({ keys }: MapSchema): boolean {
    return keys.type === 'string' && (!keys.optional || this.#mapping.allowsOptionalKeys === true);
  }

  #field({ name, schema }: Field, doc?: string): Fields {
    const hasDefault = schema.defaultValue !== undefined && !(schema.type === 'struct' && schema.optional);
    const fallback = hasDefault ? this.#json(schema, schema.defaultValue) : schema.optional ? null : undefined;
    // A reference to a named type cannot have its own parameters, so put them on the field instead.
    const isReused = schema.name !== undefined && this.#defined.has(this.#parts(schema.name).join('.'));
    const parameters = isReused ? this.#metadata(schema)['connect.parameters'] : undefined;
    return defined({
      name: this.#name(name),
      type: this.typeOf(schema),
      doc,
      default: fallback,
      'connect.parameters': parameters,
    });
  }

  #named(type: string, fullName: string, define: () => Fields): Fields | string {
    const parts = this.#parts(fullName);
    if (this.#defined.has(parts.join('.'))) return parts.join('.');
    this.#defined.add(parts.join('.'));
    return defined({ type, name: parts.at(-1), namespace: parts.slice(0, -1).join('.'), ...define() });
  }

  /** Generates a name for an unnamed type: `prefix`, `prefix2`, and so on. Equal types get the same name. */
  #generateName(prefix: string, content: unknown): string {
    const known = this.#generatedNames.get(prefix) ?? [];
    const text = stringifyJson(content);
    if (!known.includes(text)) this.#generatedNames.set(prefix, [...known, text]);
    const index = this.#generatedNames.get(prefix)!.indexOf(text);
    return index === 0 ? prefix : `${prefix}${index + 1}`;
  }

  #parts(fullName: string): string[] {
    return fullName.split('.').map((part) => this.#name(part));
  }

  #name(name: string): string {
    return this.#mapping.scrubsNames ? scrubbed(name) : name;
  }

  #metadata(schema: Schema): Fields {
    if (this.#mapping.hasMetadata === false) return {};
    const { [FIELD_DEFAULT]: isFieldDefault, ...parameters } = schema.parameters ?? {};
    return {
      'connect.doc': schema.doc,
      'connect.version': schema.version,
      'connect.parameters': Object.keys(parameters).length > 0 ? parameters : undefined,
      'connect.default':
        schema.defaultValue === undefined || isFieldDefault ? undefined : this.#json(schema, schema.defaultValue),
      'connect.name': schema.name,
      'connect.type': schema.type === 'int8' || schema.type === 'int16' ? schema.type : undefined,
    };
  }

  /** Converts a Connect value to the JSON form that Avro uses for defaults. */
  #json(schema: Schema, value: unknown): unknown {
    if (value === null || value === undefined) return null;
    if (value instanceof Decimal) return value.toBytes().toString('latin1');
    if (value instanceof Uint8Array) return asBuffer(value).toString('latin1');
    if (schema.type === 'float32') return WholeFloat.orNumber(shortestFloat(value as number));
    if (schema.type === 'float64') return WholeFloat.orNumber(value as number);
    if (schema.type === 'array') return (value as unknown[]).map((item) => this.#json(schema.items, item));

    if (schema.type === 'map') {
      const entries = Array.from(value as Map<unknown, unknown>, ([key, part]) => [
        this.#json(schema.keys, key),
        this.#json(schema.values, part),
      ]);
      return this.#isAvroMap(schema)
        ? Object.fromEntries(entries)
        : entries.map(([key, part]) => ({ key, value: part }));
    }
    if (schema.type !== 'struct') return value;

    const entries = schema.fields.map(({ name, schema: part }) => [
      this.#name(name),
      this.#json(part, fieldOf(value as Fields, name) ?? part.defaultValue),
    ]);
    return schema.name === UNION ? entries[0]?.[1] : Object.fromEntries(entries);
  }
}
