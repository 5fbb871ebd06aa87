export type { TopicPartition } from '@skarab/base';
export type { SaslClient, SaslClientExchange } from '@skarab/security';
export type { Acl, AclBinding, AclFilter, AclResource, AuthorizedOperation } from './admin/acls.ts';
export { Admin, type OneOrMany, type ResultFor } from './admin/admin.ts';
export { AdminError } from './admin/admin-error.ts';
export type { ClusterDescription, DescribedNode } from './admin/cluster-nodes.ts';
export type {
  ConfigChange,
  ConfigEntry,
  ConfigQuery,
  ConfigResource,
  ConfigSource,
  ConfigSynonym,
  ConfigType,
  DescribeConfigsOptions,
  DescribedResource,
} from './admin/configs.ts';
export type {
  ClassicGroupDescription,
  ClassicGroupMember,
  ClusterNode,
  ConsumerGroupDescription,
  ConsumerGroupMember,
  DescribedGroup,
  DescribedMember,
} from './admin/consumer-groups.ts';
export { type AdminOptions, createAdmin } from './admin/create-admin.ts';
export type { DelegationToken, NewDelegationToken } from './admin/delegation-tokens.ts';
export type { FeatureDescription, FeatureSet, FeatureUpdate } from './admin/features.ts';
export type { CommittedOffset, GroupOffsetsQuery, ListedGroupOffsets } from './admin/group-offsets.ts';
export type { GroupFilter, GroupListing, GroupType, MemberRemoval } from './admin/groups.ts';
export type { BrokerLogDirs, LogDir, Replica, ReplicaLocation, ReplicaMove, ReplicaSize } from './admin/log-dirs.ts';
export type {
  DeletedRecords,
  DeletionPoint,
  IsolationOptions,
  ListedOffset,
  OffsetQuery,
  OffsetSpec,
} from './admin/log-offsets.ts';
export type { NewVoter, QuorumDescription, QuorumReplica, Voter, VoterEndpoint } from './admin/quorum.ts';
export type { DescribedQuota, QuotaChange, QuotaEntity, QuotaFilter, QuotaValues } from './admin/quotas.ts';
export type { ElectionType, OngoingReassignment, Reassignment, ReassignmentOptions } from './admin/reassignments.ts';
export type { QuotaOptions } from './admin/routes.ts';
export type { ScramChange, ScramCredential, ScramMechanismName, ScramUser } from './admin/scram-credentials.ts';
export type {
  ListedShareGroupOffsets,
  ShareGroupDescription,
  ShareGroupMember,
  SharePartitionOffset,
} from './admin/share-groups.ts';
export type {
  DescribeStreamsOptions,
  StreamsAssignment,
  StreamsGroupDescription,
  StreamsGroupMember,
  StreamsInternalTopic,
  StreamsSubtopology,
  StreamsTaskOffset,
  StreamsTasks,
} from './admin/streams-groups.ts';
export type { StreamsTopologyDescription, StreamsTopologyNode } from './admin/streams-topology.ts';
export type {
  ChangeOptions,
  ConfigValues,
  CreatedTopic,
  DescribeOptions,
  NewPartitions,
  NewTopic,
  PartitionDescription,
  TopicDescription,
  TopicListing,
  TopicReference,
} from './admin/topics.ts';
export type {
  ActiveProducer,
  FencedProducer,
  HangingTransaction,
  PartitionProducers,
  TransactionDescription,
  TransactionFilter,
  TransactionListing,
} from './admin/transactions.ts';
export { ClientError } from './client-error.ts';
export type { CallLimits } from './cluster/call-limits.ts';
export type {
  ClientCredentialsAuth,
  DelegationTokenAuth,
  KerberosOptions,
  OAuthTokenAuth,
  PasswordAuth,
  SaslOptions,
  StoreOptions,
  TlsOptions,
} from './cluster/client-security.ts';
export { Cluster, type KafkaOptions } from './cluster/cluster.ts';
export { Consumer, type PartitionPosition, type SeekTarget } from './consumer/consumer.ts';
export { ConsumerBatch } from './consumer/consumer-batch.ts';
export type { ConsumerEvents, ConsumerOptions, PartitionsListener } from './consumer/consumer-config.ts';
export { createConsumer } from './consumer/create-consumer.ts';
export type { HandlerOptions } from './consumer/handler-pool.ts';
export type {
  CustomAssignor,
  EncodedAssignment,
  EncodedSubscription,
} from './core/consumer/assignors/partition-assignor.ts';
export { type ConsumerHeader, ConsumerRecord } from './core/consumer/consumer-record.ts';
export type { Stall } from './core/consumer/stall-watch.ts';
export { ShareRecord } from './core/share/share-record.ts';
export { Kafka } from './kafka.ts';
export { createProducer } from './producer/create-producer.ts';
export { Producer } from './producer/producer.ts';
export type { ProducerOptions } from './producer/producer-config.ts';
export type {
  HeaderValue,
  ProducerRecord,
  RecordHeaders,
  RecordMetadata,
  SendOptions,
  Topic,
  TopicRecord,
} from './producer/producer-record.ts';
export type { GroupMetadata, OffsetToCommit, OpenTransaction, Transaction } from './producer/transaction.ts';
export { FailedWrites, WriteError } from './producer/write-error.ts';
export { type JsonOptions, json } from './serde/json.ts';
export type {
  Deserializer,
  HeaderSource,
  Serde,
  SerdeContext,
  Serialized,
  SerializedWithHeaders,
  Serializer,
} from './serde/serde.ts';
export { boolean, bytes, float32, float64, int16, int32, int64, text } from './serde/serdes.ts';
export { createShareConsumer } from './share/create-share-consumer.ts';
export type { AcknowledgedRecords } from './share/held-records.ts';
export {
  type AcquireOptions,
  ShareConsumer,
  type ShareConsumerOptions,
  type ShareOutcome,
} from './share/share-consumer.ts';
export type { ClientEvents } from './telemetry/client-events.ts';
export type { ApplicationMetric, ClientMetric } from './telemetry/client-metrics.ts';
export { type OpenTelemetryApi, openTelemetry } from './telemetry/open-telemetry.ts';
export type { Tracing } from './telemetry/tracing.ts';
