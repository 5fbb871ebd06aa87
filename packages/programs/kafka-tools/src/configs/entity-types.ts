/** Maps the entity types of `skarab configs` to their equivalents in the Kafka protocol. */
import type { ConfigType, QuotaEntity } from '@skarab/client';

/** The DescribeConfigs resource type of each entity type that has one. */
export const RESOURCE_TYPES: Readonly<Record<string, ConfigType>> = {
  topics: 'TOPIC',
  brokers: 'BROKER',
  'broker-loggers': 'BROKER_LOGGER',
  'client-metrics': 'CLIENT_METRICS',
  groups: 'GROUP',
};

/** The components of a quota entity, in the order in which `--describe` prints them. */
export const QUOTA_ENTITIES: Readonly<Record<string, keyof QuotaEntity>> = {
  users: 'user',
  clients: 'clientId',
  ips: 'ip',
};
