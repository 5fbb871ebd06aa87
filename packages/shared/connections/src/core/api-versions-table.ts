/**
 * The version to use for each API: the highest one that both sides support.
 *
 * Source: org.apache.kafka.clients.NodeApiVersions.
 */
import type { ApiInfo, ApiVersion } from '@skarab/protocol';

export class ApiVersionsTable {
  readonly #supported: ReadonlyMap<number, ApiVersion>;

  constructor(supported: readonly ApiVersion[]) {
    this.#supported = new Map(supported.map((versions) => [versions.apiKey, versions]));
  }

  /** Returns the highest version that both sides support; undefined if there is none. */
  highestCommon({ key, validVersions, latestVersionUnstable }: ApiInfo): number | undefined {
    const theirs = this.#supported.get(key);
    if (theirs === undefined) return undefined;
    const ourMax = validVersions.max - (latestVersionUnstable ? 1 : 0);
    const version = Math.min(ourMax, theirs.maxVersion);
    return version >= Math.max(validVersions.min, theirs.minVersion) ? version : undefined;
  }
}
