/** Edits a YAML mapping in place. Moved fields keep their comments, and all scalars keep their spelling. */
import { Document, isMap, isScalar, isSeq, type Pair, type Scalar, YAMLMap } from 'yaml';

const nodes = new Document();

const keyOf = ({ key }: Pair): string => String(isScalar(key) ? key.value : key);

export class YamlMap {
  readonly node: YAMLMap;

  constructor(node: YAMLMap = new YAMLMap()) {
    this.node = node;
  }

  has(key: string): boolean {
    return this.node.get(key) != null;
  }

  /** Returns a scalar as it is written, or undefined if the field is missing or no scalar. */
  string(key: string): string | undefined {
    const value = this.node.get(key);
    return typeof value === 'string' ? value : undefined;
  }

  isTrue(key: string): boolean {
    return /^(true|yes|y|on)$/i.test(this.string(key) ?? '');
  }

  /** Returns the mapping at a path such as `spec.kafka`, or undefined if there is none. */
  map(path: string): YamlMap | undefined {
    const node = this.node.getIn(path.split('.'));
    return isMap(node) ? new YamlMap(node) : undefined;
  }

  /** Like `map`, but creates what is missing. */
  ensureMap(path: string): YamlMap {
    return path.split('.').reduce<YamlMap>((parent, key) => {
      if (parent.map(key) === undefined) parent.set(key, new YAMLMap());
      return parent.map(key)!;
    }, this);
  }

  /** Returns the mappings in the list at a path. */
  maps(path: string): YamlMap[] {
    const node = this.node.getIn(path.split('.'));
    return isSeq(node) ? node.items.filter((item) => isMap(item)).map((item) => new YamlMap(item)) : [];
  }

  /** Sets a field to a YAML node, or to plain data in which every scalar is a string that is written without quotes. */
  set(key: string, value: unknown): this {
    this.node.set(nodes.createNode(key), nodes.createNode(value));
    return this;
  }

  /** Adds an item to a list, which is created if it is missing. */
  append(key: string, item: unknown): void {
    const list = this.node.get(key);
    if (isSeq(list)) list.add(nodes.createNode(item));
    else this.set(key, [item]);
  }

  /** Removes the field at a path, and returns whether it existed. */
  delete(path: string): boolean {
    return this.node.hasIn(path.split('.')) && this.node.deleteIn(path.split('.'));
  }

  /** Renames a field where it stands. If the new name exists, it wins, and the old field is removed. */
  rename(key: string, newKey: string, convert = (value: unknown): unknown => value): void {
    const pair = this.#pair(key);
    if (pair === undefined) return;
    if (this.has(newKey) || !this.has(key)) {
      this.node.delete(key);
      return;
    }

    const { comment } = pair.value as Scalar;
    this.node.delete(newKey);
    (pair.key as Scalar).value = newKey;
    const value = nodes.createNode(convert(pair.value));
    pair.value = value;
    if (isScalar(value) && comment) value.comment = comment;
  }

  /** Moves a field to the end of another mapping. If that has the new name, it wins, and the field is removed. */
  move(key: string, target: YamlMap, newKey = key): void {
    const pair = this.#pair(key);
    if (pair === undefined) return;
    // The comment above the first field of a mapping is stored with the mapping.
    if (pair === this.node.items[0] && this.node.commentBefore) {
      (pair.key as Scalar).commentBefore = this.node.commentBefore;
      this.node.commentBefore = null;
    }
    this.node.delete(key);
    if (target.has(newKey)) return;
    (pair.key as Scalar).value = newKey;
    target.node.add(pair, true);
  }

  clone(): YamlMap {
    return new YamlMap(this.node.clone() as YAMLMap);
  }

  #pair(key: string): Pair | undefined {
    return this.node.items.find((pair) => keyOf(pair) === key);
  }
}
