export type {
  Acl,
  AclEntry,
  AclFilter,
  AclResource,
  DeleteAclFilterResponses,
  DeleteAclResponse,
  DescribeAclResource,
  DescribeAclResponse,
  MatchingAcl,
} from './admin/acls.ts';
export type { Admin, AdminConfig, AdminEvents } from './admin/admin.ts';
export type {
  ConfigEntries,
  ConfigSynonyms,
  DescribeConfigResponse,
  IResourceConfig,
  ResourceConfigQuery,
} from './admin/configs.ts';
export * from './admin/constants.ts';
export type {
  ConsumerGroupState,
  DeleteGroupsResult,
  GroupDescription,
  GroupDescriptions,
  GroupOverview,
  MemberDescription,
} from './admin/groups.ts';
export type { FetchOffsetsPartition, SeekEntry } from './admin/offsets.ts';
export type {
  ListPartitionReassignmentsResponse,
  OngoingPartitionReassignment,
  OngoingTopicReassignment,
  PartitionReassignment,
} from './admin/reassignments.ts';
export type {
  IResourceConfigEntry,
  ITopicConfig,
  ITopicMetadata,
  ITopicPartitionConfig,
  ReplicaAssignment,
} from './admin/topics.ts';
export {
  AssignerProtocol,
  type Assignment,
  type ISerializer,
  type MemberAssignment,
  type MemberMetadata,
} from './consumer/assigner-protocol.ts';
export {
  type Assigner,
  type GroupMember,
  type GroupMemberAssignment,
  type GroupState,
  type PartitionAssigner,
  PartitionAssigners,
} from './consumer/assigners.ts';
export type { Batch, KafkaMessage } from './consumer/batch.ts';
export type { Consumer, TopicPartitionOffsetAndMetadata } from './consumer/consumer.ts';
export type {
  ConsumerConfig,
  ConsumerEachBatchPayload,
  ConsumerEachMessagePayload,
  ConsumerRunConfig,
  EachBatchHandler,
  EachBatchPayload,
  EachMessageHandler,
  EachMessagePayload,
  OffsetsByTopicPartition,
} from './consumer/consumer-config.ts';
export type { ConsumerEvents } from './consumer/consumer-events.ts';
export type { TopicPartitionOffset } from './consumer/group-run.ts';
export type { TopicPartition, TopicPartitions } from './consumer/paused-partitions.ts';
export type { ConsumerSubscribeTopic, ConsumerSubscribeTopics } from './consumer/subscriptions.ts';
export * from './errors.ts';
export type * from './events.ts';
export type { InstrumentationEvent } from './events.ts';
export type { RemoveInstrumentationEventListener } from './instrumentation.ts';
export type * from './internal-types.ts';
export { Client as Kafka } from './kafka.ts';
export type {
  BrokersFunction,
  KafkaConfig,
  OauthbearerProviderResponse,
  SASLMechanism,
  SASLOptions,
} from './kafka-config.ts';
export { type LogEntry, type Logger, type LoggerEntryContent, type logCreator, logLevel } from './logger.ts';
export type { AssignerCluster as Cluster, PartitionMetadata } from './partition-metadata.ts';
export { CompressionCodecs, CompressionTypes } from './producer/compression.ts';
export type { IHeaders, Message } from './producer/message.ts';
export {
  type DefaultPartitioner,
  type ICustomPartitioner,
  type LegacyPartitioner,
  type PartitionerArgs,
  Partitioners,
} from './producer/partitioners.ts';
export type { Producer, ProducerConfig, ProducerEvents } from './producer/producer.ts';
export type { Offsets, PartitionOffset, TopicOffsets, Transaction } from './producer/transaction.ts';
export type { ProducerBatch, ProducerRecord, RecordMetadata, TopicMessages } from './producer/writer.ts';
export type {
  AuthenticationProviderArgs,
  Authenticator,
  Mechanism,
  SaslAuthenticateArgs,
} from './provided-sasl.ts';
export type { RetryOptions } from './retry.ts';
export type { ISocketFactory, ISocketFactoryArgs } from './socket-dialer.ts';
