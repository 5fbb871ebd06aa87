/**
 * The dynamic configurations of topics, brokers, groups and client metrics, by resource. The broker resource with an
 * empty name holds the cluster-wide defaults.
 *
 * Source: org.apache.kafka.image.ConfigurationsImage, org.apache.kafka.common.config.ConfigResource.
 */
import { ConfigResourceType } from '@skarab/config';
import { newConfigRecord } from '@skarab/protocol';
import { PersistentMap } from '../persistent-map.ts';
import type { MetadataRecord, MetadataRecordOf } from '../record/metadata-record.ts';

export interface ConfigResource {
  readonly type: ConfigResourceType;
  readonly name: string;
}

/** A resource with its dynamic configurations. */
interface ConfigurationImage {
  readonly resource: ConfigResource;
  readonly data: ReadonlyMap<string, string>;
}

export class ConfigurationsImage {
  readonly #byKey: PersistentMap<ConfigurationImage>;

  constructor(byKey: PersistentMap<ConfigurationImage> = PersistentMap.empty()) {
    this.#byKey = byKey;
  }

  /** Returns the dynamic configurations of a resource; empty if there are none. */
  get(type: ConfigResourceType, name: string): ReadonlyMap<string, string> {
    return this.#byKey.get(keyOf(type, name))?.data ?? NO_CONFIGS;
  }

  /** The cluster-wide defaults of brokers. */
  get clusterDefaults(): ReadonlyMap<string, string> {
    return this.get(ConfigResourceType.BROKER, '');
  }

  /**
   * Returns a copy of the image in which `resource` has the configurations `data`. If `data` is empty, the resource is
   * removed.
   */
  with(resource: ConfigResource, data: ReadonlyMap<string, string>): ConfigurationsImage {
    const key = keyOf(resource.type, resource.name);
    return new ConfigurationsImage(
      data.size === 0 ? this.#byKey.delete(key) : this.#byKey.set(key, { resource, data }),
    );
  }

  [Symbol.iterator](): Generator<ConfigurationImage> {
    return this.#byKey.values();
  }
}

const NO_CONFIGS: ReadonlyMap<string, string> = new Map();

/** Returns a map key for a resource. */
export function keyOf(type: ConfigResourceType, name: string): string {
  return `${type}:${name}`;
}

/**
 * Converts the resource type number of a request or record. Types that this version doesn't support become `UNKNOWN`.
 */
export function configResourceTypeOf(id: number): ConfigResourceType {
  return Object.values(ConfigResourceType).find((type) => type === id) ?? ConfigResourceType.UNKNOWN;
}

/** Returns the record that sets one configuration, or deletes it for a null value. */
export function configRecord(
  resource: ConfigResource,
  name: string,
  value: string | null,
): MetadataRecordOf<'ConfigRecord'> {
  const data = newConfigRecord({ resourceType: resource.type, resourceName: resource.name, name, value });
  return { type: 'ConfigRecord', version: 0, data };
}

export function* configRecords(configs: ConfigurationsImage): Generator<MetadataRecord> {
  for (const { resource, data } of configs) for (const [name, value] of data) yield configRecord(resource, name, value);
}
