/**
 * The client quotas of each entity. An entity is a user, a client ID, a user and client ID pair, or an IP address. A
 * null name stands for the default entity of its type.
 *
 * Source: org.apache.kafka.image.ClientQuotasImage, org.apache.kafka.common.quota.ClientQuotaEntity; KIP-546, KIP-612.
 */
import { newClientQuotaRecord } from '@skarab/protocol';
import type { MetadataRecord } from '../record/metadata-record.ts';

export const QuotaEntityType = { USER: 'user', CLIENT_ID: 'client-id', IP: 'ip' } as const;

/** Entity names by type; null stands for the default entity of the type. */
export type QuotaEntity = ReadonlyMap<string, string | null>;

export interface ClientQuotaImage {
  readonly entity: QuotaEntity;
  readonly quotas: ReadonlyMap<string, number>;
}

/** All entities with quotas, by `quotaEntityKey`. */
export interface ClientQuotasImage {
  readonly entities: ReadonlyMap<string, ClientQuotaImage>;
}

export const EMPTY_CLIENT_QUOTAS: ClientQuotasImage = { entities: new Map() };

/** Converts an entity from its wire format, a list of types and names, to a `QuotaEntity`. */
export function quotaEntityOf(parts: readonly { entityType: string; entityName: string | null }[]): QuotaEntity {
  return new Map(parts.map((part) => [part.entityType, part.entityName]));
}

/** Converts a `QuotaEntity` to its wire format, a list of types and names. */
export function quotaEntityStructs(entity: QuotaEntity): { entityType: string; entityName: string | null }[] {
  return [...entity].map(([entityType, entityName]) => ({ entityType, entityName }));
}

/** Returns a key that is the same for equal entities, regardless of the order of their types. */
export function quotaEntityKey(entity: QuotaEntity): string {
  return JSON.stringify([...entity].sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** Returns the record that sets one quota, or removes it for a null value. */
export function clientQuotaRecord(entity: QuotaEntity, key: string, value: number | null): MetadataRecord {
  const data = newClientQuotaRecord({
    entity: quotaEntityStructs(entity),
    key,
    value: value ?? 0,
    remove: value === null,
  });
  return { type: 'ClientQuotaRecord', version: 0, data };
}

export function* clientQuotaRecords(image: ClientQuotasImage): Generator<MetadataRecord> {
  for (const { entity, quotas } of image.entities.values()) {
    for (const [key, value] of quotas) yield clientQuotaRecord(entity, key, value);
  }
}
