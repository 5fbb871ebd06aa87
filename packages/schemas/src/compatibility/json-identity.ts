/**
 * Recognizes equal JSON Schemas, so that unchanged parts are not compared keyword by keyword.
 */
import type { JsonReferences } from '../json/json-references.ts';
import { isJsonArray, isJsonObject, type JsonNode, type JsonObject } from '../json/json-text.ts';
import { keyOfValue } from './json-values.ts';

/** Deeper schemas equal no others. */
const MAX_DEPTH = 100;

export class JsonIdentity {
  readonly #references: JsonReferences;
  /** By the names and IDs of members. */
  readonly #ids = new Map<string, number>();
  readonly #known = new Map<JsonNode, number>();
  /** Schemas around the current one. */
  readonly #open = new Set<JsonNode>();
  readonly #lists = new Map<readonly JsonNode[], ReadonlySet<number>>();
  #last = 0;

  constructor(references: JsonReferences) {
    this.#references = references;
  }

  /** Returns whether the schemas are equal, with all that they refer to. Recursive schemas only equal themselves. */
  isSame(one: JsonNode, other: JsonNode): boolean {
    return one === other || this.#idOf(one) === this.#idOf(other);
  }

  /** Returns whether one of the schemas in the list equals one of the others. */
  hasCommon(list: readonly JsonNode[], others: readonly JsonNode[]): boolean {
    const ids = this.#lists.get(list) ?? new Set(list.map((schema) => this.#idOf(schema)));
    this.#lists.set(list, ids);
    return others.some((other) => ids.has(this.#idOf(other)));
  }

  #idOf(node: JsonNode): number {
    if (!isJsonArray(node) && !isJsonObject(node)) return this.#intern(keyOfValue(node));
    const known = this.#known.get(node);
    if (known !== undefined) return known;
    if (this.#open.has(node) || this.#open.size === MAX_DEPTH) return ++this.#last;
    this.#open.add(node);
    const id = isJsonArray(node)
      ? this.#intern(`[${node.map((element) => this.#keyOf(element)).join()}]`)
      : this.#idOfObject(node);
    this.#open.delete(node);
    this.#known.set(node, id);
    return id;
  }

  #idOfObject(node: JsonObject): number {
    const reference = this.#references.targetOf(node);
    if (reference?.target !== undefined && !reference.hasSiblings) return this.#idOf(reference.target);
    const members = [...node.keys()].sort().map((name) => {
      if (name !== '$ref' || reference === undefined) return `${JSON.stringify(name)}:${this.#keyOf(node.get(name)!)}`;
      return `$ref:${reference.target === undefined ? reference.uri : this.#idOf(reference.target)}`;
    });
    return this.#intern(`{${members.join()}}`);
  }

  /** Plain values within a schema need no ID, which a long `enum` would pay for with each. */
  #keyOf(node: JsonNode): string | number {
    return isJsonArray(node) || isJsonObject(node) ? this.#idOf(node) : `=${keyOfValue(node)}`;
  }

  #intern(key: string): number {
    const id = this.#ids.get(key) ?? ++this.#last;
    this.#ids.set(key, id);
    return id;
  }
}
