/**
 * Finds what a `$ref` refers to: a part of the same document, of a referenced one, or of one embedded with an `$id`. Nothing is downloaded.
 */
import { isJsonArray, isJsonObject, type JsonNode, type JsonObject } from './json-text.ts';

/** Relative URIs of documents without an `$id` are relative to this. */
export const ROOT = 'schema://documents/';

/** In these drafts, a `$ref` is a keyword like others. In older ones, it replaces the schema that it is in. */
const DRAFTS_WITH_SIBLINGS = /\/draft\/(?:2019-09|2020-12)\//;

const REFERRING = ['$ref', '$dynamicRef', '$recursiveRef'] as const;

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
  /** The nearest schema with a URI of its own, and the document around it. */
  readonly resource: JsonNode;
  readonly document: JsonNode;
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
    const index = (node: JsonNode, outer: string, document = node, around = node): void => {
      if (isJsonArray(node)) for (const element of node) index(element, outer, document, around);
      if (!isJsonObject(node)) return;
      const uri = idOf(node, outer);
      let base = outer;
      if (uri !== undefined) {
        const key = uri.replace(/#$/, '');
        // Parts are often copied with their ID.
        if (node === document || !targets.has(key)) targets.set(key, node);
        base = uri.replace(/#.*/, '');
      }
      const resource = base === outer ? around : node;
      for (const keyword of ['$anchor', '$dynamicAnchor']) {
        const anchor = node.get(keyword);
        if (typeof anchor === 'string') targets.set(`${base}#${anchor}`, node);
      }
      if (REFERRING.some((keyword) => typeof node.get(keyword) === 'string'))
        this.#places.set(node, { base, resource, document, targets, hasSiblings });
      for (const member of node.values()) index(member, base, document, resource);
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

  /** Returns undefined if the schema lacks the keyword. A dynamic reference gives the target at which its search starts. */
  targetOf(schema: JsonObject, keyword: (typeof REFERRING)[number] = '$ref'): JsonReferenceTarget | undefined {
    const place = this.#places.get(schema);
    const text = schema.get(keyword);
    if (place === undefined || typeof text !== 'string') return undefined;
    const { base, resource, document, targets, hasSiblings } = place;
    const uri = resolveUri(text, base);
    // Authors who give a part an ID often still mean the whole document, or the name of a reference as it is written.
    const target = /^(#|#\/.*|)$/s.test(text)
      ? (partOf(resource, text.slice(1)) ?? partOf(document, text.slice(1)))
      : (find(uri, targets) ?? find(resolveUri(text, ROOT), targets));
    return { target, uri, hasSiblings };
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
  return partOf(targets.get(document), fragment);
}

/** As in Confluent's registry, `#/$defs/NAME` also finds a name in `definitions`. */
function partOf(document: JsonNode | undefined, pointer: string): JsonNode | undefined {
  return follow(document, pointer) ?? follow(document, pointer.replace(/^\/\$defs\//, '/definitions/'));
}

function follow(document: JsonNode | undefined, pointer: string): JsonNode | undefined {
  let node = document;
  for (const token of decodeFragment(pointer).split('/').slice(1)) {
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
