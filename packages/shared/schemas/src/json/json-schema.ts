import { type NamedSchema, type ParsedSchema, SchemaError } from '../schema.ts';
import { checkKeywords } from './json-keywords.ts';
import { formatJson, isJsonObject, type JsonNode, parseJson } from './json-text.ts';

/** A JSON Schema document of any draft. Only `validate` checks its keywords. */
export class JsonSchema implements ParsedSchema {
  readonly type = 'JSON';
  readonly root: JsonNode;
  /** Documents that a `$ref` may refer to, by URI. */
  readonly references: ReadonlyMap<string, JsonNode>;

  /** @throws SchemaError */
  constructor(text: string, references: readonly NamedSchema[] = []) {
    this.root = parseDocument(text);
    this.references = new Map(references.map(({ name, text: referenced }) => [name, parseDocument(referenced)]));
  }

  get name(): string | undefined {
    return this.#text('title');
  }

  /** The URI of the draft in `$schema`, without the empty fragment. */
  get draft(): string | undefined {
    return this.#text('$schema')?.replace(/#$/, '');
  }

  /**
   * The draft as a number that orders the drafts: 4, 6, 7, 2019 or 2020. As in Confluent's registry, an unknown draft
   * counts as 7.
   */
  get draftNumber(): number {
    const [, older, newer] = /draft-0([46])\b|draft\/(2019|2020)-/.exec(this.draft ?? '') ?? [];
    return Number(older ?? newer ?? 7);
  }

  canonicalText(): string {
    return formatJson(this.root, { isExact: true });
  }

  normalizedText(): string {
    return formatJson(this.root, { isSorted: true, isExact: true });
  }

  validate(): void {
    checkKeywords(this);
  }

  #text(keyword: string): string | undefined {
    const value = isJsonObject(this.root) ? this.root.get(keyword) : undefined;
    return typeof value === 'string' ? value : undefined;
  }
}

function parseDocument(text: string): JsonNode {
  const root = parseJson(text);
  if (typeof root !== 'boolean' && !isJsonObject(root))
    throw new SchemaError('A JSON Schema must be an object, true or false');
  return root;
}
