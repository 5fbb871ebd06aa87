/**
 * Maps an Avro type to a Connect schema, as Confluent's converter does, and builds a function that reads values of that
 * type. Source: io.confluent.connect.avro.AvroData.
 */
import { addDecodedSize, decodedSizeOf } from '@skarab/base';
import {
  DataError,
  Decimal,
  LogicalType,
  type PrimitiveType,
  type Schema,
  type SchemaDetails,
  schemaOf,
  WholeFloat,
} from '@skarab/connector';
import {
  type AvroEnum,
  type AvroField,
  type AvroRecord,
  type AvroType,
  type AvroUnion,
  avroTypeName,
  isNamed,
  type JsonNode,
  jsonValueOf,
} from '@skarab/schemas';
import { AvroInput, encodedDefault } from '@skarab/serde/format';
import { type Entry, hashedFields, inHashOrder } from '../../core/data/hash-order.ts';
import { type Fields, isFields, MAX_DEPTH, scaleOf, setField } from '../../core/data/values.ts';
import { PRECISION, SchemaExpansionGuard, withDetails } from '../connect-format.ts';
import {
  ANYTHING,
  type AvroMapping,
  DEFAULT_PRECISION,
  ENUM,
  ENUM_DEFAULT,
  ENUM_DOC,
  FIELD_DEFAULT,
  FIELD_DOC,
  FIXED_SIZE,
  MAP_ENTRY,
  RECORD_DOC,
  UNION,
  UNNAMED,
} from './avro-names.ts';

type Read = (input: AvroInput) => unknown;
type Annotated = Exclude<AvroType, AvroUnion>;

export interface Mapped {
  readonly schema: Schema;
  readonly read: Read;
}

const PRIMITIVES: Readonly<Record<string, readonly [PrimitiveType, Read]>> = {
  boolean: ['boolean', (input) => input.byte() !== 0],
  int: ['int32', (input) => input.int()],
  long: ['int64', (input) => BigInt(input.long())],
  float: ['float32', (input) => input.float()],
  double: ['float64', (input) => input.double()],
  string: ['string', (input) => input.text(input.int())],
  bytes: ['bytes', (input) => input.bytes(input.int())],
};

const TEMPORAL = new Map([
  ['int date', schemaOf.date()],
  ['int time-millis', schemaOf.time()],
  ['long timestamp-millis', schemaOf.timestamp()],
]);

function property(owner: Pick<AvroField, 'properties'>, name: string): unknown {
  const node = owner.properties.get(name);
  return node === undefined ? undefined : jsonValueOf(node);
}

const asString = (value: unknown): string | undefined => (typeof value === 'string' ? value : undefined);

function stringProperties(entries: readonly (readonly [string, unknown])[]): Record<string, string> {
  return Object.fromEntries(entries.filter((entry): entry is [string, string] => typeof entry[1] === 'string'));
}

function parametersOf(owner: Pick<AvroField, 'properties'>): Record<string, string> {
  const parameters = property(owner, 'connect.parameters');
  return isFields(parameters) ? stringProperties(Object.entries(parameters)) : {};
}

function readItems<Item>(input: AvroInput, read: (input: AvroInput) => Item): Item[] {
  const items: Item[] = [];
  for (let count = input.blockLength(); count > 0; count = input.blockLength())
    for (; count > 0; count--) items.push(read(input));
  return items;
}

function mapOf(keys: Mapped, values: Mapped): Mapped {
  const entry = (input: AvroInput): Entry<unknown> => [keys.read(input), values.read(input)];
  return {
    schema: schemaOf.map(keys.schema, values.schema),
    read: (input) => new Map(inHashOrder(readItems(input, entry))),
  };
}

/** Wraps a reader so that each value counts `size` extra bytes against the limit on decoded size. */
function sized(size: number, read: Read): Read {
  return (input) => {
    addDecodedSize(size);
    return read(input);
  };
}

function choice(reads: readonly Read[]): Read {
  return (input) => {
    const read = reads[input.int()];
    if (read === undefined) throw new DataError('A union or an enum has no such member');
    return read(input);
  };
}

/**
 * Decodes an Avro default value. Returns undefined if there is none, or if it does not match its type, which older Avro
 * libraries allowed.
 */
function defaultOf(type: AvroType, node: JsonNode | undefined, read: Read): unknown {
  if (node === undefined || node === null) return undefined;
  try {
    const input = new AvroInput();
    input.start(encodedDefault(type, node), 0);
    return read(input);
  } catch {
    return undefined;
  }
}

/**
 * Maps the types of one Avro schema to Connect schemas and readers.
 *
 * @throws DataError
 */
export class AvroTypeMapper {
  readonly #mapping: AvroMapping;
  readonly #guard = new SchemaExpansionGuard();

  constructor(mapping: AvroMapping) {
    this.#mapping = mapping;
  }

  map(type: AvroType): Mapped {
    return this.#guard.within(type, () => {
      if (type.type === 'union') return this.#union(type);
      const base = this.#base(type);
      const schema = withDetails(base.schema, this.#details(type, base.schema));
      const scale = schema.name === LogicalType.decimal && schema.type === 'bytes' ? scaleOf(schema) : undefined;
      const read: Read =
        scale === undefined ? base.read : (input) => Decimal.fromBytes(base.read(input) as Uint8Array, scale);
      return {
        schema: withDetails(schema, { defaultValue: defaultOf(type, type.properties.get('connect.default'), read) }),
        read,
      };
    });
  }

  #base(type: Annotated): Mapped {
    switch (type.type) {
      case 'null':
        throw new DataError('Standalone null schemas are not supported by this converter');
      case 'record':
        return this.#record(type);
      case 'enum':
        return this.#enum(type);
      case 'map':
        return mapOf({ schema: schemaOf.string(), read: PRIMITIVES['string']![1] }, this.map(type.values));
      case 'array':
        return this.#array(type.items);
      case 'fixed':
        return {
          schema: withDetails(scalarOf(type, 'bytes'), { parameters: { [FIXED_SIZE]: String(type.size) } }),
          read: (input) => input.bytes(type.size),
        };
      default:
        return { schema: scalarOf(type, PRIMITIVES[type.type]![0]), read: PRIMITIVES[type.type]![1] };
    }
  }

  #array(items: AvroType): Mapped {
    if (
      items.type === 'record' &&
      (items.fullName === MAP_ENTRY || property(items, 'connect.internal.type') === 'MapEntry')
    ) {
      if (items.fields.map(({ name }) => name).join() !== 'key,value')
        throw new DataError('The entries of a map must have the fields key and value');
      return mapOf(this.map(items.fields[0]!.type), this.map(items.fields[1]!.type));
    }
    const { schema, read } = this.map(items);
    return { schema: schemaOf.array(schema), read: (input) => readItems(input, read) };
  }

  #enum({ fullName, symbols, doc, default: fallback }: AvroEnum): Mapped {
    const short = fullName.split('.').at(-1);
    const notes =
      this.#mapping.hasMetadata === false
        ? {}
        : stringProperties([
            [ENUM_DOC + short, doc],
            [ENUM_DEFAULT + short, fallback],
          ]);
    const parameters = {
      ...notes,
      [ENUM]: fullName,
      ...stringProperties(symbols.map((symbol) => [`${ENUM}.${symbol}`, symbol])),
    };
    return {
      schema: schemaOf.string({ parameters }),
      read: choice(symbols.map((symbol) => sized(symbol.length, () => symbol))),
    };
  }

  #record(type: AvroRecord): Mapped {
    const fields = type.fields.map((field) => ({ name: field.name, ...this.#field(field) }));
    const docs = [
      [RECORD_DOC, type.doc] as const,
      ...type.fields.map(({ name, doc }) => [FIELD_DOC + name, doc] as const),
    ];
    const size = decodedSizeOf(fields);
    const struct = schemaOf.struct(fields.map(({ name, schema }) => ({ name, schema })));
    return {
      schema:
        this.#mapping.hasMetadata === false ? struct : withDetails(struct, { parameters: stringProperties(docs) }),
      read(input) {
        addDecodedSize(size);
        const value: Fields = {};
        for (const { name, read } of fields) setField(value, name, read(input));
        return value;
      },
    };
  }

  /** Maps a record field. As in Confluent's converter, its default is ignored if its type is a union. */
  #field(field: AvroField): Mapped {
    const { schema, read } = this.map(field.type);
    const defaultValue = field.type.type === 'union' ? undefined : defaultOf(field.type, field.default, read);
    const flag = defaultValue !== undefined && schema.defaultValue === undefined ? { [FIELD_DEFAULT]: 'true' } : {};
    const parameters = this.#mapping.hasMetadata === false ? {} : { ...flag, ...parametersOf(field) };
    return { schema: withDetails(schema, { defaultValue, parameters }), read };
  }

  #union({ branches }: AvroUnion): Mapped {
    const mapped = branches.map((branch) =>
      branch.type === 'null' ? undefined : { name: this.#memberName(branch), ...this.map(branch) },
    );
    const members = mapped.filter((member) => member !== undefined);
    const optional = members.length < branches.length || undefined;
    if (members.length === 1 && (optional || this.#mapping.flattensSingletons !== false))
      return {
        schema: withDetails(members[0]!.schema, { optional }),
        read: choice(mapped.map((member) => member?.read ?? (() => null))),
      };

    if (new Set(members.map(({ name }) => name)).size < members.length)
      throw new DataError(
        'Multiple union schemas map to the Connect union field name. Set enhanced.avro.schema.support=true.',
      );

    const fields = members.map(({ name, schema }) => ({ name, schema: { ...schema, optional: true } }));
    const size = decodedSizeOf(members);
    const nulls = Object.fromEntries(members.map(({ name }) => [name, null]));

    return {
      schema: withDetails(schemaOf.struct(fields, { name: UNION }), { optional }),
      read: choice(
        mapped.map((member) =>
          member === undefined ? () => null : sized(size, (input) => ({ ...nulls, [member.name]: member.read(input) })),
        ),
      ),
    };
  }

  #memberName(type: AvroType): string {
    return this.#mapping.isEnhanced ? avroTypeName(type) : avroTypeName(type).split('.').at(-1)!;
  }

  #details(type: Annotated, base: Schema): SchemaDetails {
    const name = base.name ?? asString(property(type, 'connect.name')) ?? (isNamed(type) ? type.fullName : undefined);
    const version = property(type, 'connect.version');
    const own = stringProperties([...type.properties].filter(([key]) => key.startsWith('avro')));
    const hasMetadata = this.#mapping.hasMetadata !== false;
    return {
      name: name?.startsWith(UNNAMED) ? undefined : name,
      version: typeof version === 'number' ? version : undefined,
      doc: hasMetadata ? asString(property(type, 'connect.doc')) : undefined,
      parameters: hasMetadata ? { ...parametersOf(type), ...own } : own,
    };
  }
}

function scalarOf(type: Annotated, plain: PrimitiveType): Schema {
  const logical = property(type, 'logicalType');
  const narrow = property(type, 'connect.type');
  if (plain === 'bytes' && logical === 'decimal') {
    const precision = property(type, 'precision') ?? DEFAULT_PRECISION;
    return schemaOf.decimal(
      Number(property(type, 'scale') ?? 0),
      precision === DEFAULT_PRECISION ? {} : { parameters: { [PRECISION]: String(precision) } },
    );
  }
  return (
    TEMPORAL.get(`${type.type} ${logical}`) ?? {
      type: plain === 'int32' && (narrow === 'int8' || narrow === 'int16') ? narrow : plain,
    }
  );
}

/** Whether a type is the `Anything` record, which wraps schemaless values. */
export const isAnything = (type: AvroType): boolean => avroTypeName(type) === ANYTHING;

/** Reads a schemaless value from an `Anything` record. */
export function readAnything(input: AvroInput, depth = 0): unknown {
  if (depth >= MAX_DEPTH) throw new DataError(`The value is nested more than ${MAX_DEPTH} levels deep`);
  const part: Read = () => readAnything(input, depth + 1);
  const reads: Read[] = [
    PRIMITIVES['boolean']![1],
    PRIMITIVES['bytes']![1],
    () => WholeFloat.orNumber(input.double()),
    () => WholeFloat.orNumber(input.float()),
    () => input.int(),
    () => input.long(),
    PRIMITIVES['string']![1],
    () => readItems(input, part),
    () => {
      const entries = readItems(input, (): Entry<unknown> => [part(input), part(input)]);
      return entries.every(([key]) => typeof key === 'string') ? hashedFields(entries as Entry[]) : new Map(entries);
    },
  ];
  return reads.reduce((value: unknown, read) => (input.int() === 0 ? value : read(input)), null);
}
