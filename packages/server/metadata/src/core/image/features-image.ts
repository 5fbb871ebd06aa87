/**
 * Finalized features.
 *
 * Source: org.apache.kafka.image.FeaturesImage.
 */
import { StateError } from '@skarab/base';
import { newFeatureLevelRecord } from '@skarab/protocol';
import { ELR_VERSION_FEATURE } from '../feature/feature.ts';
import { METADATA_VERSION_FEATURE } from '../feature/metadata-version.ts';
import type { MetadataRecord } from '../record/metadata-record.ts';

export interface FeaturesImage {
  /**
   * The levels of all enabled features, except `metadata.version` and `kraft.version`. Features at level 0 are left
   * out.
   */
  readonly finalizedVersions: ReadonlyMap<string, number>;
  /** The level of `metadata.version`. Null until the bootstrap records have been applied. */
  readonly metadataVersion: number | null;
}

export const EMPTY_FEATURES: FeaturesImage = { finalizedVersions: new Map(), metadataVersion: null };

/**
 * Returns the metadata version.
 *
 * @throws StateError if the bootstrap records have not been applied yet.
 */
export function metadataVersionOrThrow(features: FeaturesImage): number {
  if (features.metadataVersion === null) throw new StateError('The metadata version is not known yet');
  return features.metadataVersion;
}

/** Returns the level of a feature, or 0 if it is not finalized. */
export function featureLevel(features: FeaturesImage, name: string): number {
  return features.finalizedVersions.get(name) ?? 0;
}

/** Whether eligible leader replicas are maintained (KIP-966). */
export function isElrEnabled(features: FeaturesImage): boolean {
  return featureLevel(features, ELR_VERSION_FEATURE) >= 1;
}

export function featureLevelRecord(name: string, level: number): MetadataRecord {
  return { type: 'FeatureLevelRecord', version: 0, data: newFeatureLevelRecord({ name, featureLevel: level }) };
}

/**
 * Returns the feature records of the image. The record of the metadata version comes first, because the other records
 * depend on it.
 */
export function* featureRecords(features: FeaturesImage): Generator<MetadataRecord> {
  yield featureLevelRecord(METADATA_VERSION_FEATURE, metadataVersionOrThrow(features));
  for (const [name, level] of features.finalizedVersions) yield featureLevelRecord(name, level);
}
