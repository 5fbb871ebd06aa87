import { parseJson } from '../json/json-text.ts';
import { type NamedSchema, type ParsedSchema, SchemaError } from '../schema.ts';
import { checkDefaults } from './avro-default.ts';
import { checkNames } from './avro-definition.ts';
import { AvroParser } from './avro-parser.ts';
import { formatAvro } from './avro-text.ts';
import { AVRO_PRIMITIVES, type AvroNamedType, type AvroType, isNamed } from './avro-type.ts';

/** A parsed Avro schema. Its types form a graph that starts at `root`. */
export class AvroSchema implements ParsedSchema {
  readonly type = 'AVRO';
  readonly root: AvroType;
  /** Every named type by its full name, including those of the references. */
  readonly types: ReadonlyMap<string, AvroNamedType>;
  readonly #referenced: readonly string[];

  /**
   * Each of `references` must come after the schemas that it uses.
   *
   * @throws SchemaError
   */
  constructor(text: string, references: readonly NamedSchema[] = []) {
    const types = new Map<string, AvroNamedType>();
    const parser = new AvroParser(types);
    const parse = (schema: string): AvroType => parser.parse(parseJson(schema, { allowComments: true }));
    this.#referenced = references.flatMap(({ text: referenced }) => {
      const type = parse(referenced);
      return isNamed(type) ? [type.fullName] : [];
    });
    this.root = parse(withQuotes(text));
    this.types = types;
  }

  get name(): string | undefined {
    return isNamed(this.root) ? this.root.fullName : undefined;
  }

  canonicalText(): string {
    return formatAvro(this.root, { known: this.#referenced, isNormalized: false });
  }

  /**
   * Returns the canonical text with the referenced types written out, so that the text changes when a referenced type
   * does.
   */
  completeText(): string {
    return formatAvro(this.root, { known: [], isNormalized: false });
  }

  normalizedText(): string {
    return formatAvro(this.root, { known: this.#referenced, isNormalized: true });
  }

  /**
   * Like `completeText`, with sorted attributes and aliases. Schemas that Avro for Java calls equal have the same text.
   */
  comparableText(isNormalized = false): string {
    return formatAvro(this.root, { known: [], isNormalized, isSorted: true });
  }

  /** @throws SchemaError if a name is invalid, or if a default does not fit its type. */
  validate(): void {
    for (const type of this.types.values()) checkNames(type);
    checkDefaults(this.types.values());
  }
}

/** Adds quotes to a schema that is only a bare primitive name, such as `string`, so that it becomes valid JSON. */
function withQuotes(text: string): string {
  if (text.trim() === '') throw new SchemaError('The schema is empty');
  return AVRO_PRIMITIVES.has(text.trim()) ? JSON.stringify(text.trim()) : text;
}
