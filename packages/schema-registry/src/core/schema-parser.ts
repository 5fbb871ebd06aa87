/**
 * Parses the schemas of requests and of the registry, with those that they reference.
 */
import { crypto, type Turns } from '@skarab/base';
import { AvroSchema, collectReferences, type NamedSchema, parseSchema, SchemaError } from '@skarab/schemas';
import { contextOf, inContext, withContextName } from './qualified-subject.ts';
import type { SchemaContent, SubjectConfig } from './registry-record.ts';
import type { RegistryState, StoredSchema } from './registry-state.ts';
import { invalidSchema, RestError, unparsableSchema } from './rest-error.ts';

export type Schema = ReturnType<typeof parseSchema>;

/** Of the texts whose schemas are kept. A parsed schema takes up to 50 times as much memory. */
const MAX_KEPT_LENGTH = 2_000_000;
/** Of a schema with those that it references. More would block the event loop. */
const MAX_LENGTH = 10_000_000;

interface KeptSchema {
  readonly schema: Schema;
  readonly length: number;
}

export class SchemaParser {
  readonly #state: RegistryState;
  /** The schemas that were parsed last, by context and content. */
  readonly #kept = new Map<string, KeptSchema>();
  #keptLength = 0;
  /** Of the state when the schemas were parsed. */
  #removals = 0;
  readonly #identities = new WeakMap<StoredSchema, Map<boolean, string | undefined>>();

  constructor(state: RegistryState) {
    this.#state = state;
  }

  /** References without a context are in `context`. Errors: RestError 42201. */
  parse(context: string, content: SchemaContent): Schema {
    if (this.#removals !== this.#state.removals) this.#forget();
    const key = `${context} ${digestOf(content)}`;
    const known = this.#kept.get(key);
    if (known !== undefined) return known.schema;
    const parsed = this.#parse(context, content);
    this.#keep(key, parsed);
    return parsed.schema;
  }

  /** Like `parse`, with further checks. Those that other registries have accepted remain readable. Errors: RestError 42201. */
  parseNew(context: string, content: SchemaContent, { validateNewSchemas = true }: SubjectConfig): Schema {
    const schema = this.parse(context, content);
    if (validateNewSchemas || !(schema instanceof AvroSchema)) asRestError(content, () => schema.validate());
    return schema;
  }

  /** Returns a text that equal schemas have in common, without regard to metadata and rules. Errors: RestError 42201. */
  identify(context: string, content: SchemaContent, normalize: boolean): string {
    const { schemaType, references } = content;
    const schema = asRestError(content, () => textOf(this.parse(context, content), normalize));
    return digestOf({ schemaType, references, schema });
  }

  /**
   * Like `identify`, once for each schema of the registry. Undefined if only the registry that wrote it can parse it. Yields after parsing, because the
   * first lookup after a start parses all versions of its subject.
   */
  *identifyStored(context: string, stored: StoredSchema, normalize: boolean): Turns<string | undefined> {
    const identities = this.#identities.get(stored) ?? new Map<boolean, string | undefined>();
    if (!identities.has(normalize)) {
      this.#identities.set(stored, identities.set(normalize, this.#identityOf(context, stored, normalize)));
      yield;
    }
    return identities.get(normalize);
  }

  #identityOf(context: string, stored: StoredSchema, normalize: boolean): string | undefined {
    try {
      return this.identify(context, stored, normalize);
    } catch (error) {
      if (error instanceof RestError) return undefined;
      throw error;
    }
  }

  #keep(key: string, parsed: KeptSchema): void {
    this.#kept.set(key, parsed);
    this.#keptLength += parsed.length;
    for (const [oldest, { length }] of this.#kept) {
      if (this.#keptLength <= MAX_KEPT_LENGTH) return;
      this.#kept.delete(oldest);
      this.#keptLength -= length;
    }
  }

  /** A version that was removed permanently may since have been registered again with another schema. */
  #forget(): void {
    this.#removals = this.#state.removals;
    this.#kept.clear();
    this.#keptLength = 0;
  }

  #parse(context: string, content: SchemaContent): KeptSchema {
    const { schemaType, schema, references } = content;
    if (schema.trim() === '') throw invalidSchema('Empty schema');
    return asRestError(content, () => {
      const used = this.#referenced(context, references);
      const length = used.reduce((sum, { text }) => sum + text.length, schema.length);
      if (length > MAX_LENGTH) throw new SchemaError(`The schema and its references are longer than ${MAX_LENGTH}`);
      return { schema: parseSchema(schemaType, schema, used), length };
    });
  }

  #referenced(context: string, references: SchemaContent['references']): NamedSchema[] {
    const search = collectReferences(references);
    let step = search.next();
    while (!step.done) {
      const { subject, version } = step.value;
      const used = this.#state.versionsOf(inContext(context, subject)).find((other) => other.version === version);
      if (used === undefined)
        throw new SchemaError(`No schema reference found for subject "${subject}" and version ${version}`);
      // Its own references are in its own context, which may be another one.
      const { schema, references: own } = used.stored;
      const named = own.map((one) => ({ ...one, subject: withContextName(contextOf(used.subject), one.subject) }));
      step = search.next({ schema, references: named });
    }
    return step.value;
  }
}

/** Identifies a schema without its metadata and rules. */
function digestOf({ schemaType, schema, references }: SchemaContent): string {
  const uses = references.map(({ name, subject, version }) => [name, subject, version]);
  return crypto().hash('sha256', JSON.stringify([schemaType, schema, uses]), 'base64');
}

/** Errors: RestError 42201 about `content` for a SchemaError of `work`. */
export function asRestError<Result>({ schemaType }: SchemaContent, work: () => Result): Result {
  try {
    return work();
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error;
    throw unparsableSchema(schemaType, error.message);
  }
}

/** Clients register the same schemas whenever they start. By whether the text is normalized. */
const textsBySchema = new WeakMap<Schema, Map<boolean, string>>();

/** Returns the text that is stored: the canonical one, or the normalized one if the client wants that. */
export function textOf(schema: Schema, normalize: boolean): string {
  const texts = textsBySchema.get(schema) ?? new Map<boolean, string>();
  textsBySchema.set(schema, texts);
  const text = texts.get(normalize) ?? (normalize ? schema.normalizedText() : schema.canonicalText());
  texts.set(normalize, text);
  return text;
}
