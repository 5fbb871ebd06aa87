/**
 * The supported and finalized feature versions that ApiVersions reports.
 * Source: org.apache.kafka.metadata.KRaftMetadataCache.features.
 */
import type { BrokerConfig } from '@skarab/config';
import {
  type FeaturesImage,
  KRAFT_VERSION_FEATURE,
  METADATA_VERSION_FEATURE,
  type MetadataImage,
  supportedFeatureRanges,
} from '@skarab/metadata';

/** Returns the feature versions for `apiVersionsHandler`. */
export function featureVersions(config: BrokerConfig, image: () => MetadataImage, kraftVersion: () => number) {
  const ranges = supportedFeatureRanges(config.get('unstable.feature.versions.enable'));
  return {
    supportedFeatures: [...ranges].map(([name, { min, max }]) => ({ name, minVersion: min, maxVersion: max })),
    finalized: () => {
      const { provenance, features } = image();
      return { epoch: provenance.lastContainedOffset, levels: finalizedLevels(features, kraftVersion()) };
    },
  };
}

/** Returns the finalized level of each feature whose level is above 0, including metadata.version and kraft.version. */
function finalizedLevels(features: FeaturesImage, kraftVersion: number): ReadonlyMap<string, number> {
  const levels = new Map(features.finalizedVersions);
  if (features.metadataVersion !== null) levels.set(METADATA_VERSION_FEATURE, features.metadataVersion);
  if (kraftVersion > 0) levels.set(KRAFT_VERSION_FEATURE, kraftVersion);
  return levels;
}
