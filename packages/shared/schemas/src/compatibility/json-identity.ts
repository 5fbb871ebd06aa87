/**
 * Recognizes equal JSON Schemas, so that unchanged parts are not compared keyword by keyword.
 */
import { getOrInsert } from '@skarab/base';
import type { JsonReferences } from '../json/json-references.ts';
import { isJsonArray, isJsonObject, type JsonNode, type JsonObject } from '../json/json-text.ts';
import { keyOfValue } from './json-values.ts';

/** A schema that is nested deeper than this is not inspected. It gets a new ID, which is added to `#uncertain`. */
const MAX_DEPTH = 100;
/**
 * The maximum total number of steps for all traversals of recursive schemas. Once it is reached, only schemas with the
 * same ID count as equal.
 */
const MAX_STEPS = 200_000;

type Pair = readonly [JsonNode | undefined, JsonNode | undefined];

export class JsonIdentity {
  readonly #references: JsonReferences;
  /**
   * Maps a key that describes a schema's content to the schema's ID. Equal schemas have the same key, and so share an
   * ID.
   */
  readonly #ids = new Map<string, number>();
  readonly #known = new Map<JsonNode, number>();
  /** The schemas whose IDs are being computed. Meeting one of them again reveals a cycle. */
  readonly #open = new Set<JsonNode>();
  readonly #lists = new Map<readonly JsonNode[], ReadonlySet<number>>();
  /**
   * The uncertain IDs: those of schemas that are recursive or too deep, and of the schemas that contain such schemas.
   * Equal schemas of this kind may have different IDs.
   */
  readonly #uncertain = new Set<number>();
  /** Caches whether two schemas with uncertain IDs are equal. The key is the pair of IDs. */
  readonly #verdicts = new Map<string, boolean>();
  /** Counts the uses of uncertain IDs. If the count grows while an ID is computed, that ID is uncertain too. */
  #doubts = 0;
  #steps = 0;
  #last = 0;

  constructor(references: JsonReferences) {
    this.#references = references;
  }

  /** Returns whether the schemas are equal, including everything that they refer to. */
  isSame(one: JsonNode, other: JsonNode): boolean {
    if (one === other) return true;
    const id = this.#idOf(one);
    const otherId = this.#idOf(other);
    if (id === otherId) return true;
    if (!this.#uncertain.has(id) || !this.#uncertain.has(otherId)) return false;
    return getOrInsert(this.#verdicts, `${id} ${otherId}`, () => this.#compareStructure(one, other));
  }

  /** Returns the list without repetitions. */
  distinct(list: readonly JsonNode[]): readonly JsonNode[] {
    return [...new Map(list.map((schema) => [this.#idOf(schema), schema])).values()];
  }

  /** Traverses both schemas side by side. They are equal if no pair of parts differs. */
  #compareStructure(one: JsonNode, other: JsonNode): boolean {
    const seen = new Set<string>();
    const pairs: Pair[] = [[one, other]];
    for (const [left, right] of pairs) {
      if (++this.#steps > MAX_STEPS || left === undefined || right === undefined) return false;
      const id = this.#idOf(left);
      const otherId = this.#idOf(right);
      const key = `${id} ${otherId}`;
      if (id === otherId || seen.has(key) || this.#verdicts.get(key) === true) continue;
      if (!this.#uncertain.has(id) || !this.#uncertain.has(otherId) || this.#verdicts.has(key)) return false;
      seen.add(key);
      const parts = this.#partsOf(left);
      const otherParts = this.#partsOf(right);
      if (parts.size !== otherParts.size) return false;
      this.#steps += parts.size;
      for (const [name, part] of parts) pairs.push([part, otherParts.get(name)]);
    }
    for (const key of seen) this.#verdicts.set(key, true);
    return true;
  }

  /**
   * Returns the elements of an array or the members of an object. If the node is a `$ref`, its target is used instead.
   */
  #partsOf(node: JsonNode): ReadonlyMap<string | number, JsonNode> {
    let schema = node;
    for (let depth = 0; isJsonObject(schema) && depth < MAX_DEPTH; depth++) {
      const reference = this.#references.targetOf(schema);
      if (reference === undefined) return schema;
      const { target, uri, hasSiblings } = reference;
      if (target === undefined || hasSiblings) return new Map([...schema, ['$ref', target ?? uri]]);
      schema = target;
    }
    return new Map<string | number, JsonNode>(isJsonArray(schema) ? schema.entries() : [[-1, schema]]);
  }

  /** Returns whether a schema in `list` has the same ID as a schema in `others`. */
  hasCommon(list: readonly JsonNode[], others: readonly JsonNode[]): boolean {
    const ids = getOrInsert(this.#lists, list, () => new Set(list.map((schema) => this.#idOf(schema))));
    return others.some((other) => ids.has(this.#idOf(other)));
  }

  #idOf(node: JsonNode): number {
    if (!isJsonArray(node) && !isJsonObject(node)) return this.#intern(keyOfValue(node));
    const known = this.#known.get(node);
    if (known !== undefined) {
      if (this.#uncertain.has(known)) this.#doubts++;
      return known;
    }

    if (this.#open.has(node) || this.#open.size === MAX_DEPTH) {
      this.#doubts++;
      this.#uncertain.add(++this.#last);
      return this.#last;
    }

    const doubts = this.#doubts;
    this.#open.add(node);
    const id = isJsonArray(node)
      ? this.#intern(`[${node.map((element) => this.#keyOf(element)).join()}]`)
      : this.#idOfObject(node);
    this.#open.delete(node);
    this.#known.set(node, id);
    if (this.#doubts > doubts) this.#uncertain.add(id);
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

  /** Scalars go into the key directly. Giving each an ID would make a long `enum` slow. */
  #keyOf(node: JsonNode): string | number {
    return isJsonArray(node) || isJsonObject(node) ? this.#idOf(node) : `=${keyOfValue(node)}`;
  }

  #intern(key: string): number {
    return getOrInsert(this.#ids, key, () => ++this.#last);
  }
}
