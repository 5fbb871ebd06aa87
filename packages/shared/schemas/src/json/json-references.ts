/**
 * Finds the target of a `$ref`: in the same document, in a referenced document, or in an embedded schema with an `$id`.
 * Nothing is downloaded.
 */
import { isJsonArray, isJsonObject, type JsonNode, type JsonObject } from './json-text.ts';

/** The base URI of documents that have no `$id`. */
export const ROOT = 'schema://documents/';

/**
 * In these drafts, the keywords beside a `$ref` apply too. In older drafts, the `$ref` replaces the schema that
 * contains it.
 */
const DRAFTS_WITH_SIBLINGS = /\/draft\/(?:2019-09|2020-12)\//;

const REFERRING = ['$ref', '$dynamicRef', '$recursiveRef'] as const;

/** An `$id` longer than this is ignored, because each URI within its schema would repeat it. */
const MAX_ID_LENGTH = 2000;

/** The parts of a `JsonSchema`. */
export interface JsonDocuments {
  readonly root: JsonNode;
  readonly references: ReadonlyMap<string, JsonNode>;
  readonly draft: string | undefined;
}

interface Place {
  readonly base: string;
  /** The nearest enclosing schema that has its own URI. */
  readonly resource: JsonNode;
  readonly document: JsonNode;
  readonly targets: ReadonlyMap<string, JsonNode>;
  readonly hasSiblings: boolean;
}

export interface JsonReferenceTarget {
  /** The schema referred to, or undefined if it does not exist. */
  readonly target: JsonNode | undefined;
  readonly uri: string;
  /** True if the keywords beside the `$ref` apply too. */
  readonly hasSiblings: boolean;
}

/**
 * Resolves `$ref`, `$dynamicRef` and `$recursiveRef`. Pass each schema to `add` before you call `targetOf` for its
 * parts.
 */
export class JsonReferences {
  /** For each schema with a reference keyword, the context in which the reference is resolved. */
  readonly #places = new Map<JsonObject, Place>();

  /** Indexes the IDs, anchors and references of a schema and of its referenced documents. */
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
        // Authors often copy a subschema together with its ID, so the first subschema with an ID wins.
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

    // A referenced document can also be found by its name resolved against the `$id` of the root schema.
    const own = isJsonObject(root) ? idOf(root, ROOT) : undefined;
    if (own === undefined) return;

    for (const [name, document] of references) {
      const uri = resolveUri(name, own);
      if (!targets.has(uri)) targets.set(uri, document);
    }
  }

  /**
   * Resolves the reference in the schema's `keyword`. Returns undefined if the schema lacks that keyword. For a dynamic
   * reference, it returns only the initial target, before any dynamic resolution.
   */
  targetOf(schema: JsonObject, keyword: (typeof REFERRING)[number] = '$ref'): JsonReferenceTarget | undefined {
    const place = this.#places.get(schema);
    const text = schema.get(keyword);
    if (place === undefined || typeof text !== 'string') return undefined;
    const { base, resource, document, targets, hasSiblings } = place;
    const uri = resolveUri(text, base);
    // Authors often ignore that an `$id` changes the base URI. So fall back on the whole document, or on the
    // reference's name as written.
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
