/** Cluster metadata: images, the controller that changes them, and the formatting of log directories. */

// Authorizer
export { StandardAuthorizer } from './core/authorizer/standard-authorizer.ts';
export { NO_BOOTSTRAP_RECORDS } from './core/bootstrap/bootstrap-metadata.ts';
// Controller
export { describeAcls } from './core/controller/acl-control.ts';
export type { BrokerIdAndEpoch } from './core/controller/broker-heartbeats.ts';
export { describeClientQuotas } from './core/controller/client-quota-control.ts';
export type { ConfigLayers, ConfigSchema } from './core/controller/config-schema.ts';
export {
  type DelegationTokenSettings,
  type TokenHmac,
  tokenOwner,
  tokenParties,
} from './core/controller/delegation-token-control.ts';
export { describeDelegationTokens } from './core/controller/delegation-token-descriptions.ts';
export { ElectionType } from './core/controller/elections.ts';
export { withMinLeaderEpoch } from './core/controller/min-leader-epoch.ts';
export { reasonToKeepRecords } from './core/controller/remote-metadata-guard.ts';
export {
  type AlterConfigsAccess,
  type ControllerRequestContext,
  type CreateTopicsAccess,
  type DeleteTopicsAccess,
  type RequestOrigin,
  UNRESTRICTED,
} from './core/controller/request-context.ts';
export { describeScramCredentials } from './core/controller/scram-control.ts';
// Deltas and publishers
export { type LocalPartition, type LocalReplica, localReplicaChanges } from './core/delta/local-replica-changes.ts';
export { MetadataDelta } from './core/delta/metadata-delta.ts';
// Directory IDs and features
export { isReservedDirectory, LOST_DIRECTORY, UNASSIGNED_DIRECTORY } from './core/directory-id.ts';
export {
  defaultLevel,
  KRAFT_VERSION_FEATURE,
  PRODUCTION_FEATURES,
  supportedFeatureRanges,
} from './core/feature/feature.ts';
export {
  isCordonedLogDirsSupported,
  isKnownMetadataVersion,
  LATEST_PRODUCTION_METADATA_VERSION,
  METADATA_VERSION_FEATURE,
  metadataVersionName,
  parseMetadataVersion,
} from './core/feature/metadata-version.ts';
export type { FormatRequest, InitialController } from './core/format/format-request.ts';
// Images
export type { AclsImage, StandardAcl } from './core/image/acls-image.ts';
export { type ClientQuotasImage, QuotaEntityType } from './core/image/client-quotas-image.ts';
export type { DelegationToken } from './core/image/delegation-tokens-image.ts';
export type { FeaturesImage } from './core/image/features-image.ts';
export { EMPTY_IMAGE, type MetadataImage } from './core/image/metadata-image.ts';
export { type ScramCredential, ScramMechanismId, scramKey } from './core/image/scram-image.ts';
export type { TopicImage, TopicsImage } from './core/image/topics-image.ts';
export { hostsOf, partitionsOnOneHost } from './core/placement/broker-hosts.ts';
export { placeReplicas } from './core/placement/striped-replica-placer.ts';
export type { LoaderManifest, MetadataPublisher } from './core/publisher.ts';
// Quotas and registrations
export { ClientQuotaLimits, type QuotaClient } from './core/quota/client-quota-limits.ts';
export type { MutationUsage } from './core/quota/mutation-quotas.ts';
export { decodeMetadataRecord } from './core/record/serde.ts';
export { type BrokerRegistration, hasOnlineDirectory } from './core/registration/broker-registration.ts';
export type { ControllerRegistration } from './core/registration/controller-registration.ts';
export type { RegisteredEndpoint } from './core/registration/endpoint.ts';
export {
  LeaderRecoveryState,
  NO_LEADER,
  type PartitionRegistration,
  replicaDirectory,
} from './core/registration/partition-registration.ts';
export { MetadataStateMachine } from './core/state-machine.ts';
export { readBootstrap } from './host/bootstrap-file.ts';
export {
  type AnyControllerCall,
  type ControllerApi,
  type ControllerMethod,
  type ControllerMethodName,
  type ControllerRequest,
  type ControllerResponse,
  controllerMethods,
  createControllerApi,
} from './host/controller-api.ts';
export { formatDirectories } from './host/format-directories.ts';
export { MetadataNode, type VoterAddress } from './host/metadata-node.ts';
// Hosts
export { checkStoredMetadata, readStoredImage } from './host/stored-metadata.ts';
export { tokenHmac } from './host/token-hmac.ts';
