/**
 * Tracks a cluster's finalized feature levels, from the ApiVersions responses of its nodes.
 *
 * Nodes learn of changes at different times, so the response with the highest epoch wins.
 * Source: org.apache.kafka.clients.ApiVersions.
 */
import type { ApiVersionsResponse } from '@skarab/protocol';

export class FinalizedFeatures {
  #epoch = -1n;
  #levels: ReadonlyMap<string, number> = new Map();

  /** Returns 0 if the cluster does not have the feature. */
  levelOf(feature: string): number {
    return this.#levels.get(feature) ?? 0;
  }

  apply({ finalizedFeaturesEpoch, finalizedFeatures }: ApiVersionsResponse): void {
    if (finalizedFeaturesEpoch <= this.#epoch) return;
    this.#epoch = finalizedFeaturesEpoch;
    this.#levels = new Map(finalizedFeatures.map(({ name, maxVersionLevel }) => [name, maxVersionLevel]));
  }
}
