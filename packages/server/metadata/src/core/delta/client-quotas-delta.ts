/**
 * Changes of client quotas since an image.
 *
 * Source: org.apache.kafka.image.ClientQuotasDelta, ClientQuotaDelta.
 */
import { getOrInsert } from '@skarab/base';
import type { ClientQuotaRecord } from '@skarab/protocol';
import {
  type ClientQuotaImage,
  type ClientQuotasImage,
  type QuotaEntity,
  quotaEntityKey,
  quotaEntityOf,
} from '../image/client-quotas-image.ts';
import { applyChanges, type Changes, removeUnmentioned } from './map-changes.ts';

interface ClientQuotaChanges {
  readonly entity: QuotaEntity;
  readonly changes: Changes<string, number>;
}

export class ClientQuotasDelta {
  readonly image: ClientQuotasImage;
  /** The changes of each entity, keyed by `quotaEntityKey`. */
  readonly changes = new Map<string, ClientQuotaChanges>();

  constructor(image: ClientQuotasImage) {
    this.image = image;
  }

  replayClientQuota(record: ClientQuotaRecord): void {
    this.#changesOf(quotaEntityOf(record.entity)).set(record.key, record.remove ? null : record.value);
  }

  finishSnapshot(): void {
    for (const { entity, quotas } of this.image.entities.values()) {
      removeUnmentioned(quotas.keys(), this.#changesOf(entity));
    }
  }

  /** Returns the new image; entities without quotas are removed. */
  apply(): ClientQuotasImage {
    const entities: Changes<string, ClientQuotaImage> = new Map();
    for (const [key, { entity, changes }] of this.changes) {
      const quotas = applyChanges(this.image.entities.get(key)?.quotas ?? new Map<string, number>(), changes);
      entities.set(key, quotas.size === 0 ? null : { entity, quotas });
    }
    return { entities: applyChanges(this.image.entities, entities) };
  }

  #changesOf(entity: QuotaEntity): Changes<string, number> {
    const key = quotaEntityKey(entity);
    return getOrInsert(this.changes, key, () => ({ entity, changes: new Map() })).changes;
  }
}
