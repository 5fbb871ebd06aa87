/**
 * Decides whether a reader's Avro schema can resolve every record that is written with a writer's schema.
 *
 * Source: "Schema Resolution" in the Avro specification 1.12; names of incompatibilities and paths as in
 * org.apache.avro.SchemaCompatibility.
 */
import { decimalDigitsOf, standardLogicalNameOf } from '../avro/avro-meaning.ts';
import {
  type AvroEnum,
  type AvroField,
  type AvroFixed,
  type AvroNamedType,
  type AvroRecord,
  type AvroType,
  type AvroUnion,
  isNamed,
} from '../avro/avro-type.ts';
import { Comparisons } from './comparisons.ts';
import type { Incompatibility, SideNames } from './incompatibility.ts';

/** Maps each reader type to the writer types that Avro can promote to it. */
const PROMOTIONS: Readonly<Record<string, readonly string[]>> = {
  long: ['int'],
  float: ['int', 'long'],
  double: ['int', 'long', 'float'],
  string: ['bytes'],
  bytes: ['string'],
};

export class AvroCompatibility {
  readonly #comparisons = new Comparisons();
  readonly #names: SideNames;
  /**
   * The places where the raw Avro types are compatible, but the reader's and the writer's logical types interpret the
   * values differently.
   */
  readonly changedMeanings: Incompatibility[] = [];

  constructor(names: SideNames) {
    this.#names = names;
  }

  /** `path` is a JSON pointer into the schema. */
  compare(reader: AvroType, writer: AvroType, path = ''): readonly Incompatibility[] {
    return this.#comparisons.compare([reader, writer], () => this.#compare(reader, writer, path));
  }

  #compare(reader: AvroType, writer: AvroType, path: string): readonly Incompatibility[] {
    if (writer.type === 'union') return this.#readUnion(reader, writer, path);
    if (reader.type === 'union') {
      this.#comparisons.search(reader.branches.length);
      const canRead = reader.branches.some(
        (branch) => (!isNamed(writer) || isSameType(branch, writer)) && this.compare(branch, writer, path).length === 0,
      );
      return canRead ? [] : [this.#missingBranch(writer, path)];
    }
    if (reader.type === 'array' && writer.type === 'array')
      return this.compare(reader.items, writer.items, `${path}/items`);
    if (reader.type === 'map' && writer.type === 'map')
      return this.compare(reader.values, writer.values, `${path}/values`);
    this.#compareMeanings(reader, writer, path);
    if (isNamed(reader) && reader.type === writer.type)
      return this.#compareNamed(reader, writer as typeof reader, path);
    if (reader.type === writer.type || PROMOTIONS[reader.type]?.includes(writer.type)) return [];
    return [this.#typeMismatch(reader, writer, path)];
  }

  #compareMeanings(reader: AvroType, writer: AvroType, path: string): void {
    if (reader.type !== writer.type && !PROMOTIONS[reader.type]?.includes(writer.type)) return;
    const read = meaningOf(reader);
    const written = meaningOf(writer);
    if (read === undefined || written === undefined || read === written) return;
    const { reader: own, writer: other } = this.#names;
    const message = `The logical type at path '${path || '/'}' is ${read} in the ${own} schema and ${written} in the ${other} schema`;
    this.changedMeanings.push({ type: 'LOGICAL_TYPE_CHANGED', path: path || '/', message });
  }

  /**
   * Compares the reader with a writer's union. The reader must be able to read every branch, because the writer may
   * have chosen any of them.
   */
  #readUnion(reader: AvroType, writer: AvroUnion, path: string): readonly Incompatibility[] {
    return writer.branches.flatMap((branch, index) => {
      const found = this.compare(reader, branch, path);
      return reader.type === 'union' && found.length > 0 ? [this.#missingBranch(branch, `${path}/${index}`)] : found;
    });
  }

  #compareNamed(reader: AvroNamedType, writer: AvroNamedType, path: string): readonly Incompatibility[] {
    const names = isSameName(reader, writer) ? [] : [this.#nameMismatch(writer, path)];
    if (reader.type === 'enum') return [...names, ...this.#compareEnums(reader, writer as AvroEnum, path)];
    if (reader.type === 'fixed') return [...names, ...this.#compareFixed(reader, writer as AvroFixed, path)];
    return [...names, ...this.#compareFields(reader, writer as AvroRecord, path)];
  }

  #compareFields(reader: AvroRecord, writer: AvroRecord, path: string): readonly Incompatibility[] {
    const written = new Map(writer.fields.map((field) => [field.name, field]));
    return reader.fields.flatMap((field, index) => {
      const place = `${path}/fields/${index}`;
      const source = [field.name, ...field.aliases].find((name) => written.has(name));
      if (source !== undefined) return this.compare(field.type, written.get(source)!.type, `${place}/type`);
      return field.default === undefined ? [this.#missingDefault(field, place)] : [];
    });
  }

  #compareEnums(reader: AvroEnum, writer: AvroEnum, path: string): readonly Incompatibility[] {
    const known = new Set(reader.symbols);
    const missing = writer.symbols.filter((symbol) => !known.has(symbol));
    if (missing.length === 0 || reader.default !== undefined) return [];
    const place = `${path}/symbols`;
    const symbols = `[${missing.sort().join(', ')}]`;
    const { reader: own, writer: other } = this.#names;
    const message = `The ${own} schema is missing enum symbols '${symbols}' at path '${place}' in the ${other} schema`;
    return [{ type: 'MISSING_ENUM_SYMBOLS', path: place, message, detail: symbols }];
  }

  #compareFixed(reader: AvroFixed, writer: AvroFixed, path: string): readonly Incompatibility[] {
    if (reader.size === writer.size) return [];
    const place = `${path}/size`;
    const { reader: own, writer: other } = this.#names;
    const message = `The size of FIXED type field at path '${place}' in the ${own} schema does not match with the ${other} schema`;
    const detail = `expected: ${writer.size}, found: ${reader.size}`;
    return [{ type: 'FIXED_SIZE_MISMATCH', path: place, message, detail }];
  }

  #typeMismatch(reader: AvroType, writer: AvroType, path: string): Incompatibility {
    const { reader: own, writer: other } = this.#names;
    const message = `The type (path '${path || '/'}') of a field in the ${own} schema does not match with the ${other} schema`;
    const detail = `reader type: ${reader.type.toUpperCase()} not compatible with writer type: ${writer.type.toUpperCase()}`;
    return { type: 'TYPE_MISMATCH', path: path || '/', message, detail };
  }

  #missingBranch(writer: AvroType, path: string): Incompatibility {
    const { reader: own, writer: other } = this.#names;
    const message = `The ${own} schema is missing a type inside a union field at path '${path || '/'}' in the ${other} schema`;
    const detail = `reader union lacking writer type: ${writer.type.toUpperCase()}`;
    return { type: 'MISSING_UNION_BRANCH', path: path || '/', message, detail };
  }

  #nameMismatch(writer: AvroNamedType, path: string): Incompatibility {
    const place = `${path}/name`;
    const message = `The name of the schema has changed (path '${place}')`;
    return { type: 'NAME_MISMATCH', path: place, message, detail: `expected: ${writer.fullName}` };
  }

  #missingDefault({ name }: AvroField, path: string): Incompatibility {
    const { reader: own, writer: other } = this.#names;
    const message = `The field '${name}' at path '${path}' in the ${own} schema has no default value and is missing in the ${other} schema`;
    return { type: 'READER_FIELD_MISSING_DEFAULT_VALUE', path, message, detail: name };
  }
}

function meaningOf(type: AvroType): string | undefined {
  const name = standardLogicalNameOf(type);
  return name === 'decimal' ? `decimal with scale ${decimalDigitsOf(type).scale}` : name;
}

/**
 * Returns whether the types have the same kind and name. This cheap filter avoids comparing every pair of branches of
 * large unions.
 */
function isSameType(reader: AvroType, writer: AvroNamedType): boolean {
  return isNamed(reader) && reader.type === writer.type && isSameName(reader, writer);
}

/**
 * Returns whether two named types have the same name. It ignores namespaces, as Avro's resolution does. An alias of the
 * reader's type may match too.
 */
function isSameName(reader: AvroNamedType, writer: AvroNamedType): boolean {
  return simpleName(reader.fullName) === simpleName(writer.fullName) || reader.aliases.includes(writer.fullName);
}

function simpleName(fullName: string): string {
  return fullName.slice(fullName.lastIndexOf('.') + 1);
}
