/**
 * Finds what a `$ref` refers to: a part of the same document, of a referenced one, or of one embedded with an `$id`. Nothing is downloaded.
 */
import { isJsonArray, isJsonObject, type JsonNode, type JsonObject } from './json-text.ts';

/** Relative URIs of documents without an `$id` are relative to this. */
export const ROOT = 'schema://documents/';

/** In these drafts, a `$ref` is a keyword like others. In older ones, it replaces the schema that it is in. */
const DRAFTS_WITH_SIBLINGS = /\/draft\/(?:2019-09|2020-12)\//;

/** Longer IDs are ignored: each URI within their schema would repeat them. */
const MAX_ID_LENGTH = 2000;

/** The parts of a `JsonSchema`. */
export interface JsonDocuments {
  readonly root: JsonNode;
  readonly references: ReadonlyMap<string, JsonNode>;
  readonly draft: string | undefined;
}

interface Place {
  readonly base: string;
  readonly targets: ReadonlyMap<string, JsonNode>;
  readonly hasSiblings: boolean;
}

export interface JsonReferenceTarget {
  /** Undefined if the document or the part is missing. */
  readonly target: JsonNode | undefined;
  readonly uri: string;
  /** The other keywords beside `$ref` apply too. */
  readonly hasSiblings: boolean;
}

export class JsonReferences {
  /** The places of schemas with a `$ref`. */
  readonly #places = new Map<JsonObject, Place>();

  add({ root, references, draft }: JsonDocuments): void {
    const targets = new Map<string, JsonNode>();
    const hasSiblings = DRAFTS_WITH_SIBLINGS.test(draft ?? '');
    const index = (node: JsonNode, outer: string): void => {
      if (isJsonArray(node)) for (const element of node) index(element, outer);
      if (!isJsonObject(node)) return;
      const uri = idOf(node, outer);
      let base = outer;
      if (uri !== undefined) {
        targets.set(uri.replace(/#$/, ''), node);
        base = uri.replace(/#.*/, '');
      }
      for (const keyword of ['$anchor', '$dynamicAnchor']) {
        const anchor = node.get(keyword);
        if (typeof anchor === 'string') targets.set(`${base}#${anchor}`, node);
      }
      if (typeof node.get('$ref') === 'string') this.#places.set(node, { base, targets, hasSiblings });
      for (const member of node.values()) index(member, base);
    };
    for (const [name, document] of references) {
      const uri = resolveUri(name, ROOT);
      targets.set(uri, document);
      index(document, uri);
    }
    targets.set(ROOT, root);
    index(root, ROOT);
    // References are also found by their names relative to the document that uses them.
    const own = isJsonObject(root) ? idOf(root, ROOT) : undefined;
    if (own === undefined) return;
    for (const [name, document] of references) {
      const uri = resolveUri(name, own);
      if (!targets.has(uri)) targets.set(uri, document);
    }
  }

  /** Returns undefined if the schema has no `$ref`. */
  targetOf(schema: JsonObject): JsonReferenceTarget | undefined {
    const place = this.#places.get(schema);
    if (place === undefined) return undefined;
    const { base, targets, hasSiblings } = place;
    const uri = resolveUri(schema.get('$ref') as string, base);
    return { target: find(uri, targets), uri, hasSiblings };
  }
}

function idOf(schema: JsonObject, base: string): string | undefined {
  const id = schema.get('$id') ?? schema.get('id');
  const uri = typeof id === 'string' ? resolveUri(id, base) : undefined;
  return uri !== undefined && uri.length <= MAX_ID_LENGTH ? uri : undefined;
}

function find(uri: string, targets: ReadonlyMap<string, JsonNode>): JsonNode | undefined {
  const [document = '', fragment = ''] = uri.split('#', 2);
  if (!fragment.startsWith('/')) return targets.get(fragment === '' ? document : uri);
  let node = targets.get(document);
  for (const token of decodeFragment(fragment).slice(1).split('/')) {
    const name = token.replaceAll('~1', '/').replaceAll('~0', '~');
    if (isJsonObject(node)) node = node.get(name);
    else node = isJsonArray(node) ? node[Number(name)] : undefined;
  }
  return node;
}

function decodeFragment(fragment: string): string {
  try {
    return decodeURIComponent(fragment);
  } catch {
    return fragment;
  }
}

function resolveUri(reference: string, base: string): string {
  return URL.parse(reference, base)?.href ?? reference;
}
