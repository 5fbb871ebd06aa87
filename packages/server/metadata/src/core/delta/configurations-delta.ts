/**
 * Changes of configurations since an image.
 *
 * Source: org.apache.kafka.image.ConfigurationsDelta, ConfigurationDelta.
 */
import { getOrInsert } from '@skarab/base';
import { ConfigResourceType } from '@skarab/config';
import type { ConfigRecord } from '@skarab/protocol';
import {
  type ConfigResource,
  type ConfigurationsImage,
  configResourceTypeOf,
  keyOf,
} from '../image/configurations-image.ts';
import { applyChanges, type Changes, removeUnmentioned } from './map-changes.ts';

interface ConfigurationChanges {
  readonly resource: ConfigResource;
  readonly changes: Changes<string, string>;
}

export class ConfigurationsDelta {
  readonly image: ConfigurationsImage;
  readonly #changes = new Map<string, ConfigurationChanges>();

  constructor(image: ConfigurationsImage) {
    this.image = image;
  }

  get changedResources(): Iterable<ConfigurationChanges> {
    return this.#changes.values();
  }

  hasChanged(type: ConfigResourceType, name: string): boolean {
    return this.#changes.has(keyOf(type, name));
  }

  replayConfig(record: ConfigRecord): void {
    const type = configResourceTypeOf(record.resourceType);
    this.#changesOf({ type, name: record.resourceName }).set(record.name, record.value);
  }

  /** Deletes the configurations of a deleted topic. */
  replayRemoveTopic(topicName: string): void {
    const resource = { type: ConfigResourceType.TOPIC, name: topicName } as const;
    const before = this.image.get(resource.type, resource.name);
    if (before.size === 0 && !this.hasChanged(resource.type, resource.name)) return;
    const changes = this.#changesOf(resource);
    changes.clear();
    removeUnmentioned(before.keys(), changes);
  }

  finishSnapshot(): void {
    for (const { resource, data } of this.image) removeUnmentioned(data.keys(), this.#changesOf(resource));
  }

  apply(): ConfigurationsImage {
    let image = this.image;
    for (const { resource, changes } of this.#changes.values()) {
      image = image.with(resource, applyChanges(this.image.get(resource.type, resource.name), changes));
    }
    return image;
  }

  #changesOf(resource: ConfigResource): Changes<string, string> {
    const key = keyOf(resource.type, resource.name);
    return getOrInsert(this.#changes, key, () => ({ resource, changes: new Map() })).changes;
  }
}
