/** The numeric constants of the Kafka protocol, with the names that kafkajs gives them. */
type ValueOf<Table> = Table[keyof Table];

/** The types of resources that have configurations. */
export const ConfigResourceTypes = { UNKNOWN: 0, TOPIC: 2, BROKER: 4, BROKER_LOGGER: 8 } as const;
/** A value of `ConfigResourceTypes`. */
export type ConfigResourceTypes = ValueOf<typeof ConfigResourceTypes>;

/** The places where the value of a configuration can be set. */
export const ConfigSource = {
  UNKNOWN: 0,
  TOPIC_CONFIG: 1,
  DYNAMIC_BROKER_CONFIG: 2,
  DYNAMIC_DEFAULT_BROKER_CONFIG: 3,
  STATIC_BROKER_CONFIG: 4,
  DEFAULT_CONFIG: 5,
  DYNAMIC_BROKER_LOGGER_CONFIG: 6,
} as const;
/** A value of `ConfigSource`. */
export type ConfigSource = ValueOf<typeof ConfigSource>;

/** The types of resources that ACLs apply to. `ANY` is only for filters. */
export const AclResourceTypes = {
  UNKNOWN: 0,
  ANY: 1,
  TOPIC: 2,
  GROUP: 3,
  CLUSTER: 4,
  TRANSACTIONAL_ID: 5,
  DELEGATION_TOKEN: 6,
} as const;
/** A value of `AclResourceTypes`. */
export type AclResourceTypes = ValueOf<typeof AclResourceTypes>;

/** The operations that ACLs allow or deny. `ANY` is only for filters. */
export const AclOperationTypes = {
  UNKNOWN: 0,
  ANY: 1,
  ALL: 2,
  READ: 3,
  WRITE: 4,
  CREATE: 5,
  DELETE: 6,
  ALTER: 7,
  DESCRIBE: 8,
  CLUSTER_ACTION: 9,
  DESCRIBE_CONFIGS: 10,
  ALTER_CONFIGS: 11,
  IDEMPOTENT_WRITE: 12,
} as const;
/** A value of `AclOperationTypes`. */
export type AclOperationTypes = ValueOf<typeof AclOperationTypes>;

/** Whether an ACL allows or denies. `ANY` is only for filters. */
export const AclPermissionTypes = { UNKNOWN: 0, ANY: 1, DENY: 2, ALLOW: 3 } as const;
/** A value of `AclPermissionTypes`. */
export type AclPermissionTypes = ValueOf<typeof AclPermissionTypes>;

/** How the resource name of an ACL is matched. `ANY` and `MATCH` are only for filters. */
export const ResourcePatternTypes = { UNKNOWN: 0, ANY: 1, MATCH: 2, LITERAL: 3, PREFIXED: 4 } as const;
/** A value of `ResourcePatternTypes`. */
export type ResourcePatternTypes = ValueOf<typeof ResourcePatternTypes>;
