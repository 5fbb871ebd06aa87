/**
 * Source offsets in the JVM's storage format. The key is `["CONNECTOR",{PARTITION}]` and the value is the offset, both
 * as JSON.
 */
import { getOrInsert } from '@skarab/base';
import { inHashSetOrder } from '@skarab/base/java';
import {
  parseJson,
  type SourceKey,
  type SourceOffsetChange,
  type SourcePosition,
  stringifyJson,
} from '@skarab/connector';
import type { StringRecord } from './config-records.ts';

/** One connector's stored offsets. Maps each serialized key to its serialized offset. */
export type StoredOffsets = ReadonlyMap<string, string>;

const offsetKey = (connector: string, partition: SourceKey | null): string => stringifyJson([connector, partition]);

const partitionIn = (key: string): SourceKey => (parseJson(key) as [string, SourceKey])[1];

export function offsetRecord(connector: string, { sourcePartition, sourceOffset }: SourceOffsetChange): StringRecord {
  return [offsetKey(connector, sourcePartition), sourceOffset === null ? null : stringifyJson(sourceOffset)];
}

export function positionsIn(stored: StoredOffsets): SourcePosition[] {
  return [...stored].map(([key, value]) => {
    return { sourcePartition: partitionIn(key), sourceOffset: parseJson(value) as SourceKey };
  });
}

/**
 * Returns the stored offset of each source partition. A key whose fields are in a different order also matches, because
 * a user may have set it through the REST API.
 */
export function lookUp(
  connector: string,
  stored: StoredOffsets,
  partitions: readonly SourceKey[],
): (SourceKey | undefined)[] {
  let keyVariants: Map<string, string[]> | undefined;
  return partitions.map((partition) => {
    let key = offsetKey(connector, partition);
    if (!stored.has(key)) {
      keyVariants ??= keyVariantsIn(stored);
      key = keyVariants.get(normalized(partition))?.[0] ?? key;
    }
    const value = stored.get(key);
    return value === undefined ? undefined : (parseJson(value) as SourceKey);
  });
}

/**
 * Builds the offset records for the changes that a user has requested. If a source partition already has a stored key,
 * that key is reused. A new key gets the field order that the JVM would use.
 */
export function changeRecords(
  connector: string,
  stored: StoredOffsets,
  changes: readonly SourceOffsetChange[],
): StringRecord[] {
  const keyVariants = keyVariantsIn(stored);
  return changes.flatMap(({ sourcePartition, sourceOffset }) => {
    const [newKey, value] = offsetRecord(connector, { sourcePartition: inJavaOrder(sourcePartition), sourceOffset });
    return (keyVariants.get(normalized(sourcePartition)) ?? [newKey]).map((key): StringRecord => [key, value]);
  });
}

const keyVariantsIn = (stored: StoredOffsets): Map<string, string[]> =>
  Map.groupBy(stored.keys(), (key) => normalized(partitionIn(key)));

/** Serializes a source partition with sorted fields, for comparison. JVM connectors may use a null partition. */
const normalized = (partition: SourceKey | null): string =>
  stringifyJson(partition && Object.entries(partition).sort(([a], [b]) => (a < b ? -1 : 1)));

const inJavaOrder = (partition: SourceKey): SourceKey =>
  partition && Object.fromEntries(inHashSetOrder(Object.keys(partition)).map((name) => [name, partition[name]!]));

/** The source offsets of all connectors, as replayed from one offsets topic or file. */
export class OffsetTable {
  readonly #connectors = new Map<string, Map<string, string>>();

  of(connector: string): StoredOffsets {
    return new Map(this.#connectors.get(connector));
  }

  records(): StringRecord[] {
    return [...this.#connectors.values()].flatMap((offsets) => [...offsets]);
  }

  /**
   * Applies an offset record.
   *
   * @throws SyntaxError if the key is not JSON.
   * @throws TypeError if the key is JSON of another shape.
   */
  apply(key: string, value: string | null): void {
    const [connector] = JSON.parse(key) as [string];
    const offsets = getOrInsert(this.#connectors, connector, () => new Map());
    if (value === null) offsets.delete(key);
    else offsets.set(key, value);
    if (offsets.size === 0) this.#connectors.delete(connector);
  }
}
