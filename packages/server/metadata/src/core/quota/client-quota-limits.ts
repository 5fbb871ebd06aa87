/**
 * Finds the quota that applies to a client, and the clients that share that quota.
 *
 * There are eight kinds of quota entities. The most specific one names both a user and a client ID, and the least
 * specific one is the default client ID. The most specific entity that matches the client applies. If the entity has a
 * user part, each user has a separate quota. If it has a client ID part, each client ID has a separate quota. This also
 * holds for default entities.
 * Source: org.apache.kafka.server.quota.ClientQuotaManager; KIP-55.
 */
import { type ClientQuotasImage, QuotaEntityType } from '../image/client-quotas-image.ts';

/** The client of a request. Without a client ID only user quotas apply. */
export interface QuotaClient {
  /** Name of the principal. */
  readonly user: string;
  readonly clientId: string | null;
}

interface ClientQuotaLimit {
  readonly limit: number;
  /** The key under which the quota's usage is tracked. It is equal for all clients that share the quota. */
  readonly sharedBy: string;
}

/**
 * The name of a user or client ID in a quota entity. Null means the default entity. Undefined means that the entity has
 * no part of this type.
 */
type Name = string | null | undefined;

/** The limits that all entities have for one quota key, such as `producer_byte_rate`. */
export class ClientQuotaLimits {
  readonly #byUser = new Map<Name, Map<Name, number>>();

  constructor(image: ClientQuotasImage, key: string) {
    for (const { entity, quotas } of image.entities.values()) {
      const limit = quotas.get(key);
      if (limit === undefined || entity.has(QuotaEntityType.IP)) continue;
      const user = entity.get(QuotaEntityType.USER);
      const ofUser = this.#byUser.get(user) ?? new Map<Name, number>();
      this.#byUser.set(user, ofUser.set(entity.get(QuotaEntityType.CLIENT_ID), limit));
    }
  }

  /** Whether no entity has a quota. */
  get isEmpty(): boolean {
    return this.#byUser.size === 0;
  }

  /** Returns the quota that applies to a client, if any. */
  find({ user, clientId }: QuotaClient): ClientQuotaLimit | undefined {
    const hasClientId = clientId !== null && clientId !== '';
    const clients: readonly Name[] = hasClientId ? [clientId, null, undefined] : [undefined];
    for (const userName of [user, null, undefined]) {
      const limits = this.#byUser.get(userName);
      if (limits === undefined) continue;
      for (const client of clients) {
        const limit = limits.get(client);
        if (limit === undefined) continue;
        const sharers = [userName === undefined ? null : user, client === undefined ? null : clientId];
        return { limit, sharedBy: JSON.stringify(sharers) };
      }
    }
    return undefined;
  }
}
