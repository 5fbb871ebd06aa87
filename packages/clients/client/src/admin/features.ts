/** Describes and updates the cluster-wide levels of features such as `metadata.version`. */
import type { KafkaError } from '@skarab/base';
import { apiVersionsApi, newApiVersionsRequest, updateFeaturesApi } from '@skarab/protocol';
import type { AdminCluster } from './admin-cluster.ts';
import type { Outcomes } from './outcomes.ts';
import { checkResponse, errorIn } from './response-errors.ts';

/** A feature such as `metadata.version`, with the levels that a node supports and the level that the cluster uses. */
export interface FeatureDescription {
  /** Kafka's name of the feature, such as `metadata.version` or `group.version`. */
  readonly name: string;
  /** The lowest level that the node supports. */
  readonly minLevel: number;
  /** The highest level that the node supports. */
  readonly maxLevel: number;
  /** The level in use; 0 if the feature is disabled. */
  readonly level: number;
}

/** The result of `Admin.describeFeatures`. */
export interface FeatureSet {
  /**
   * The epoch of the finalized features, which increases with each change. Undefined if the node does not know it yet.
   */
  readonly epoch: number | undefined;
  /** The features that the node supports, sorted by name. */
  readonly features: readonly FeatureDescription[];
}

/** A new level for one feature. */
export interface FeatureUpdate {
  /** Kafka's name of the feature, such as `metadata.version` or `group.version`. */
  readonly name: string;
  /** 0 disables the feature. */
  readonly level: number;
  /** The kind of change that is allowed. An `unsafe-downgrade` can lose metadata. Default: `upgrade`. */
  readonly type?: keyof typeof UPGRADE_TYPES | undefined;
}

/** Source: org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType. */
const UPGRADE_TYPES = { upgrade: 1, 'safe-downgrade': 2, 'unsafe-downgrade': 3 } as const;

/** Describes the features as the node `nodeId` knows them. Without `nodeId`, any node responds. */
export async function describeFeatures(
  access: AdminCluster,
  { nodeId }: { readonly nodeId?: number | undefined } = {},
): Promise<FeatureSet> {
  const request = newApiVersionsRequest({ clientSoftwareName: 'skarab', clientSoftwareVersion: '1' });
  // Describe the cluster first, because that loads the controllers' addresses, which a request to a particular node
  // needs.
  if (nodeId !== undefined) await access.describeCluster();
  const response = await (nodeId === undefined
    ? access.send(apiVersionsApi, request)
    : access.sendTo(nodeId, apiVersionsApi, request));
  checkResponse(response.errorCode);

  const { supportedFeatures, finalizedFeatures, finalizedFeaturesEpoch: epoch } = response;
  const levels = new Map(finalizedFeatures.map(({ name, maxVersionLevel }) => [name, maxVersionLevel]));
  return {
    epoch: epoch < 0n ? undefined : Number(epoch),
    features: supportedFeatures
      .map(({ name, minVersion, maxVersion }) => {
        return { name, minLevel: minVersion, maxLevel: maxVersion, level: levels.get(name) ?? 0 };
      })
      .sort((a, b) => (a.name < b.name ? -1 : 1)),
  };
}

/** Updates the features atomically: if one update fails, no feature changes. */
export async function updateFeatures(
  access: AdminCluster,
  updates: readonly FeatureUpdate[],
  { validateOnly = false }: { readonly validateOnly?: boolean | undefined } = {},
): Promise<Outcomes<true>> {
  const request = {
    validateOnly,
    timeoutMs: access.requestTimeoutMs,
    featureUpdates: updates.map(({ name: feature, level: maxVersionLevel, type = 'upgrade' }) => ({
      feature,
      maxVersionLevel,
      upgradeType: UPGRADE_TYPES[type],
      // Brokers since Kafka 3.3 ignore `allowDowngrade` and read `upgradeType` instead.
      allowDowngrade: false,
    })),
  };

  const response = await access.send(updateFeaturesApi, request);
  const errors = new Map<string, KafkaError | undefined>(
    response.results.map((result) => [result.feature, errorIn(result)]),
  );
  const error = errorIn(response);
  return new Map(updates.map(({ name }) => [name, error ?? errors.get(name) ?? true]));
}
