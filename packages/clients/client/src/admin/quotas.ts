/**
 * Quotas of users, clients and IP addresses.
 */
import type { KafkaError } from '@skarab/base';
import { alterClientQuotasApi, describeClientQuotasApi } from '@skarab/protocol';
import type { AdminCluster } from './admin-cluster.ts';
import type { Outcomes } from './outcomes.ts';
import { errorIn } from './response-errors.ts';

/**
 * What a quota applies to: a user, a client ID, both together, or an IP address. A null field selects the default
 * quota, which applies to every user, client ID or address that has no quota of its own.
 */
export interface QuotaEntity {
  /** The name of a principal, without `User:`. Null stands for every user without a quota of their own. */
  readonly user?: string | null | undefined;
  /** A `client.id`. Null stands for every client ID without a quota of its own. */
  readonly clientId?: string | null | undefined;
  /**
   * An IP address, which cannot be combined with the other fields. Null stands for every address without a quota of its
   * own.
   */
  readonly ip?: string | null | undefined;
}

/** Quotas by their name in Kafka, such as `{ producer_byte_rate: 1_048_576 }`. */
export type QuotaValues = Readonly<Record<string, number>>;

/** An entity with its quotas, as `Admin.describeQuotas` returns it. */
export interface DescribedQuota {
  /** The user, client ID or IP address that the quotas limit. */
  readonly entity: QuotaEntity;
  /** The quota values, keyed by Kafka's quota names, such as `producer_byte_rate` (in bytes per second). */
  readonly quotas: QuotaValues;
}

/** Changes to the quotas of one entity. Quotas that are not named keep their values. */
export interface QuotaChange {
  /** The user, client ID or IP address whose quotas change. */
  readonly entity: QuotaEntity;
  /** The new values by quota name. Null deletes a quota. */
  readonly quotas: Readonly<Record<string, number | null>>;
}

/** Selects the entities whose quotas are described. An empty filter matches all entities. */
export interface QuotaFilter {
  /** Matches the entities that have exactly these values for `user`, `clientId` or `ip`. */
  readonly entity?: QuotaEntity | undefined;
  /** The fields (`user`, `clientId` or `ip`) that an entity must have, whatever their values. */
  readonly anyOf?: readonly (keyof QuotaEntity)[] | undefined;
  /**
   * If true, an entity matches only if the filter mentions all of the entity's fields (`user`, `clientId` or `ip`).
   * Default: false.
   */
  readonly isStrict?: boolean | undefined;
}

/** The names of the entity types in the protocol. */
const TYPES = { user: 'user', clientId: 'client-id', ip: 'ip' } as const;
/** Source: org.apache.kafka.common.requests.DescribeClientQuotasRequest. */
const Match = { EXACT: 0, DEFAULT: 1, SPECIFIED: 2 } as const;

type EntityPart = { readonly entityType: string; readonly entityName: string | null };

function partsOf(entity: QuotaEntity): EntityPart[] {
  return Object.entries(entity)
    .filter(([, name]) => name !== undefined)
    .map(([type, entityName]) => ({ entityType: TYPES[type as keyof QuotaEntity], entityName }));
}

function entityOf(parts: readonly EntityPart[]): QuotaEntity {
  const names = new Map(parts.map(({ entityType, entityName }) => [entityType, entityName]));
  return Object.fromEntries(
    Object.entries(TYPES).flatMap(([field, type]) => (names.has(type) ? [[field, names.get(type)]] : [])),
  );
}

/** Returns text such as `user=alice, client-id=<default>`. */
function entityText(parts: readonly EntityPart[]): string {
  return parts.map(({ entityType, entityName }) => `${entityType}=${entityName ?? '<default>'}`).join(', ');
}

/** Returns the quotas of the entities that match the filter. */
export async function describeQuotas(
  access: AdminCluster,
  { entity = {}, anyOf = [], isStrict = false }: QuotaFilter = {},
): Promise<DescribedQuota[]> {
  const components = [
    ...partsOf(entity).map(({ entityType, entityName }) => ({
      entityType,
      match: entityName,
      matchType: entityName === null ? Match.DEFAULT : Match.EXACT,
    })),
    ...anyOf.map((type) => ({ entityType: TYPES[type], match: null, matchType: Match.SPECIFIED })),
  ];
  const request = { components, strict: isStrict };
  const { entries } = await access.call(describeClientQuotasApi, request);
  return (entries ?? []).map(({ entity: parts, values }) => ({
    entity: entityOf(parts),
    quotas: Object.fromEntries(values.map(({ key, value }) => [key, value])),
  }));
}

/** Sets and deletes quotas. The key of each outcome names the entity, such as `user=alice, client-id=<default>`. */
export async function alterQuotas(
  access: AdminCluster,
  changes: readonly QuotaChange[],
  { validateOnly = false }: { readonly validateOnly?: boolean | undefined } = {},
): Promise<Outcomes<true>> {
  const request = {
    validateOnly,
    entries: changes.map(({ entity, quotas }) => ({
      entity: partsOf(entity),
      ops: Object.entries(quotas).map(([key, value]) => ({ key, value: value ?? 0, remove: value === null })),
    })),
  };
  const { entries } = await access.send(alterClientQuotasApi, request);
  return new Map<string, true | KafkaError>(entries.map((entry) => [entityText(entry.entity), errorIn(entry) ?? true]));
}
