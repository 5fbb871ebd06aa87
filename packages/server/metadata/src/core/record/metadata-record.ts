/**
 * A record of the metadata log: its type, schema version and fields.
 *
 * `MetadataRecord` is a union discriminated by `type`, so a `switch` over it is checked for completeness.
 * Source: org.apache.kafka.common.metadata.MetadataRecordType, org.apache.kafka.server.common.ApiMessageAndVersion.
 */
import type * as protocol from '@skarab/protocol';

/** Record fields by type. */
export interface MetadataRecordFields {
  RegisterBrokerRecord: protocol.RegisterBrokerRecord;
  UnregisterBrokerRecord: protocol.UnregisterBrokerRecord;
  TopicRecord: protocol.TopicRecord;
  PartitionRecord: protocol.PartitionRecord;
  ConfigRecord: protocol.ConfigRecord;
  PartitionChangeRecord: protocol.PartitionChangeRecord;
  FenceBrokerRecord: protocol.FenceBrokerRecord;
  UnfenceBrokerRecord: protocol.UnfenceBrokerRecord;
  RemoveTopicRecord: protocol.RemoveTopicRecord;
  DelegationTokenRecord: protocol.DelegationTokenRecord;
  UserScramCredentialRecord: protocol.UserScramCredentialRecord;
  FeatureLevelRecord: protocol.FeatureLevelRecord;
  ClientQuotaRecord: protocol.ClientQuotaRecord;
  ProducerIdsRecord: protocol.ProducerIdsRecord;
  BrokerRegistrationChangeRecord: protocol.BrokerRegistrationChangeRecord;
  AccessControlEntryRecord: protocol.AccessControlEntryRecord;
  RemoveAccessControlEntryRecord: protocol.RemoveAccessControlEntryRecord;
  RemoveUserScramCredentialRecord: protocol.RemoveUserScramCredentialRecord;
  NoOpRecord: protocol.NoOpRecord;
  ZkMigrationStateRecord: protocol.ZkMigrationStateRecord;
  BeginTransactionRecord: protocol.BeginTransactionRecord;
  EndTransactionRecord: protocol.EndTransactionRecord;
  AbortTransactionRecord: protocol.AbortTransactionRecord;
  RemoveDelegationTokenRecord: protocol.RemoveDelegationTokenRecord;
  RegisterControllerRecord: protocol.RegisterControllerRecord;
  ClearElrRecord: protocol.ClearElrRecord;
  UnregisterControllerRecord: protocol.UnregisterControllerRecord;
}

export type MetadataRecordType = keyof MetadataRecordFields;

export interface MetadataRecordOf<T extends MetadataRecordType> {
  readonly type: T;
  /** Schema version of the encoded record. */
  readonly version: number;
  readonly data: MetadataRecordFields[T];
}

export type MetadataRecord = { [T in MetadataRecordType]: MetadataRecordOf<T> }[MetadataRecordType];
