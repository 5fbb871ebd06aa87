/**
 * Limits how fast each address may create connections: `connection_creation_rate` (KIP-612).
 *
 * A connection that exceeds the quota is not counted. The listener keeps that connection open for the throttle time and
 * then closes it, so that the client does not retry immediately. Quota entities may be host names, which are resolved
 * once. Source: kafka.network.ConnectionQuotas.
 */

import { type ClientQuotasImage, QuotaEntityType } from '@skarab/metadata';
import { ConnectionRate, type RateWindows } from '@skarab/network';
import { canonicalAddress } from '@skarab/security';
import { type HostLookup, limitsByAddress } from './address-limits.ts';
import { RateTable } from './rate-table.ts';

const KEY = 'connection_creation_rate';

export class AddressRates {
  readonly #lookUp: HostLookup;
  readonly #rates: RateTable<ConnectionRate>;
  #image: ClientQuotasImage | undefined;
  #limits: ReadonlyMap<string, number> = new Map();
  #defaultLimit: number | undefined;

  constructor(windows: RateWindows, lookUp: HostLookup) {
    this.#lookUp = lookUp;
    this.#rates = new RateTable(
      (address) => new ConnectionRate(() => this.#limitOf(address) ?? Number.POSITIVE_INFINITY, windows),
    );
  }

  /**
   * Counts a new connection against the quota of its address. Returns 0 if the connection is allowed. Otherwise returns
   * the throttle time in milliseconds, after which the listener must close the connection.
   */
  record(image: ClientQuotasImage, remoteAddress: string, nowMs: number): number {
    if (image !== this.#image) this.#readLimits(image);
    const address = canonicalAddress(remoteAddress);
    if (this.#limitOf(address) === undefined) return 0;
    const rate = this.#rates.getOrCreate(address, nowMs);
    const throttleMs = rate.record(nowMs);
    if (throttleMs > 0) rate.unrecord(nowMs);
    return throttleMs;
  }

  #limitOf(address: string): number | undefined {
    return this.#limits.get(address) ?? this.#defaultLimit;
  }

  #readLimits(image: ClientQuotasImage): void {
    this.#image = image;
    this.#defaultLimit = undefined;
    const named: [string, number][] = [];
    for (const { entity, quotas } of image.entities.values()) {
      const limit = quotas.get(KEY);
      const name = entity.get(QuotaEntityType.IP);
      if (limit === undefined || name === undefined) continue;
      if (name === null) this.#defaultLimit = limit;
      else named.push([name, limit]);
    }
    this.#limits = limitsByAddress(named, this.#lookUp);
  }
}
