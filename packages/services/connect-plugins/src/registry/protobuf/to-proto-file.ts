/** Converts a Connect schema to the source of a .proto file. Source: io.confluent.connect.protobuf.ProtobufData. */
import { DataError, type Field, LogicalType, type Schema } from '@skarab/connector';
import { PRECISION, scrubbed, symbolsOf } from '../connect-format.ts';
import type { ProtobufSettings } from '../registry-settings.ts';
import {
  ENUM,
  isUnion,
  LOGICAL_MESSAGES,
  scalarNameOf,
  TAG,
  UNION,
  WRAPPERS,
  wrapperNameOf,
} from './protobuf-names.ts';

const WRAPPERS_FILE = `syntax = "proto3";\npackage google.protobuf;\n${Object.entries(WRAPPERS)
  .map(([type, name]) => `message ${name} { ${type} value = 1; }`)
  .join('\n')}\n`;

/**
 * Returns the Protobuf identifier for a field or type name, scrubbed if configured.
 *
 * @throws DataError if it is invalid.
 */
export function protoName(name: string, settings: ProtobufSettings): string {
  const result = settings['scrub.invalid.names'] ? scrubbed(name, /^[\d_]/) : name;
  if (/^[A-Za-z_]\w*$/.test(result)) return result;
  throw new DataError(`Protobuf does not allow the name ${name}. Set scrub.invalid.names=true.`);
}

/**
 * Returns the .proto source for a schema. For a primitive schema, that is Google's wrappers.proto.
 *
 * @throws DataError
 */
export function protoFileText(schema: Schema, settings: ProtobufSettings): string {
  if (schema.type === 'array' || schema.type === 'map' || LOGICAL_MESSAGES.has(schema.name))
    throw new DataError(
      `Protobuf needs a struct or a primitive, and not a ${schema.name ?? schema.type}. Wrap it with the transform HoistField.`,
    );
  return schema.type === 'struct' ? new FileBuilder(settings).file(schema.name, schema.fields) : WRAPPERS_FILE;
}

/** Maps the name of each nested message or enum to its .proto source. */
type Nested = Map<string, string>;

class FileBuilder {
  readonly #settings: ProtobufSettings;
  readonly #imports = new Set<string>();
  #unnamed = 0;
  #packageParts: readonly string[] = [];

  constructor(settings: ProtobufSettings) {
    this.#settings = settings;
  }

  file(fullName: string | undefined, fields: readonly Field[]): string {
    const packageName = fullName
      ?.split('.')
      .slice(0, -1)
      .map((part) => protoName(part, this.#settings))
      .join('.');
    this.#packageParts = packageName?.split('.').slice(1) ?? [];
    const message = this.#message(this.#shortName(fullName), fields);
    const imports = [...this.#imports].map((path) => `import "${path}";`);
    return ['syntax = "proto3";', ...(packageName ? [`package ${packageName};`] : []), ...imports, message, ''].join(
      '\n',
    );
  }

  #shortName(fullName: string | undefined): string {
    return fullName ? protoName(fullName.split('.').at(-1)!, this.#settings) : `ConnectDefault${++this.#unnamed}`;
  }

  #message(name: string, fields: readonly Field[]): string {
    const nested: Nested = new Map();
    const all = fields.flatMap((field) => (isUnion(field.schema) ? field.schema.fields : [field]));
    const taken = new Set(all.map(({ schema }) => Number(schema.parameters?.[TAG])));
    let last = 0;
    const line = (field: Field, isInOneof: boolean): string => {
      let tag = Number(field.schema.parameters?.[TAG] ?? 0);
      while (tag === 0) tag = taken.has(++last) ? 0 : last;
      return this.#field(field, tag, nested, isInOneof);
    };
    const lines = fields.map((field) => {
      if (!isUnion(field.schema)) return line(field, false);
      const members = field.schema.fields.map((member) => line(member, true));
      return `oneof ${this.#shortName(field.schema.name.slice(UNION.length))} {\n${members.join('\n')}\n}`;
    });
    return `message ${name} {\n${[...lines, ...nested.values()].join('\n')}\n}`;
  }

  #field(field: Field, tag: number, nested: Nested, isInOneof: boolean): string {
    const name = protoName(field.name, this.#settings);
    const isRepeated = field.schema.type === 'array' || field.schema.type === 'map';
    const isOptional = this.#settings['optional.for.nullables'] && field.schema.optional && !isInOneof;
    const schema = field.schema.type === 'array' ? field.schema.items : field.schema;
    if (field.schema.type === 'array' && (schema.type === 'array' || schema.type === 'map'))
      throw new DataError(`Protobuf cannot put an array or a map into the array ${field.name}`);
    const type = this.#type(schema, name, nested, isInOneof);
    return `${isRepeated ? 'repeated ' : isOptional ? 'optional ' : ''}${type} ${name} = ${tag}${this.#options(schema)};`;
  }

  #type(schema: Schema, fieldName: string, nested: Nested, isInOneof: boolean): string {
    const define = (name: string, text: () => string): string => {
      if (!nested.has(name)) nested.set(name, text());
      return name;
    };

    const logical = LOGICAL_MESSAGES.get(schema.name);
    if (logical !== undefined) return this.#imported(...logical);
    if (schema.type === 'struct') {
      const short = this.#shortName(schema.name);
      const name = short === fieldName ? `${short}Message` : short;
      return define(name, () => this.#message(name, schema.fields));
    }

    if (schema.type === 'map') {
      const name = `${this.#shortName(schema.name).replace(/(?:^|_)([a-z])/g, (_, letter: string) => letter.toUpperCase())}Entry`;
      return define(name, () =>
        this.#message(name, [
          { name: 'key', schema: schema.keys },
          { name: 'value', schema: schema.values },
        ]),
      );
    }

    if (schema.parameters?.[ENUM] !== undefined) {
      const name = this.#shortName(schema.parameters[ENUM]);
      const symbols = symbolsOf(schema, ENUM).map(
        ([symbol, number]) => `${protoName(symbol, this.#settings)} = ${Number(number)};`,
      );
      return define(name, () => `enum ${name} {\n${symbols.join('\n')}\n}`);
    }

    const isWrapped = this.#settings['wrapper.for.nullables'] && schema.optional && !isInOneof;
    return isWrapped
      ? this.#imported(wrapperNameOf(schema), 'google/protobuf/wrappers.proto')
      : protoName(scalarNameOf(schema), this.#settings);
  }

  #imported(message: string, path: string): string {
    this.#imports.add(path);
    // Confluent's converter writes no leading dot. It is needed only if a part of the package hides the name.
    return this.#packageParts.includes(message.split('.')[0]!) ? `.${message}` : message;
  }

  #options({ name, type, parameters }: Schema): string {
    const digits = { precision: parameters?.[PRECISION], scale: parameters?.['scale'] };
    const facts =
      name === LogicalType.decimal
        ? digits
        : { 'connect.type': type === 'int8' || type === 'int16' ? type : undefined };
    // The text decides the schema's ID, so it must be Confluent's: the option has no import, and a decimal's
    // parameters have their value first.
    const params = Object.entries(facts).flatMap(([key, value]) => {
      const parts = [`key: "${key}"`, `value: ${JSON.stringify(value)}`];
      return value === undefined ? [] : `{ ${(name === LogicalType.decimal ? parts.reverse() : parts).join(', ')} }`;
    });
    if (params.length === 0) return '';
    return ` [(confluent.field_meta) = { params: [${params.join(', ')}] }]`;
  }
}
