import { choice, flag, restricting, text } from '@skarab/config/settings';
import { COMPATIBILITY_LEVELS } from './core/registry-record.ts';

/** The settings of the schema registry. */
export const registrySettings = {
  /** The compacted topic that stores the schemas. It is created if it is missing. */
  topic: text('kafkastore.topic', '_schemas'),
  /** The Kafka group in which the nodes of a registry elect their leader. */
  groupId: text('schema.registry.group.id', 'schema-registry'),
  /** The compatibility level of subjects and contexts that have no level of their own. */
  compatibilityLevel: restricting(choice('schema.compatibility.level', 'BACKWARD', COMPATIBILITY_LEVELS)),
  /**
   * Whether changes that may make records unreadable are rejected, even if Confluent's registry accepts them. A
   * subject's own setting overrides this.
   */
  failOnWarnings: restricting(flag('schema.compatibility.fail.on.warnings', false)),
  /** Whether this node may become the leader. At least one node must be eligible. */
  isEligible: flag('leader.eligibility', true),
};

/**
 * The settings for access to Kafka and to subjects. The properties `kafkastore.ssl.*` and `kafkastore.sasl.*` are
 * passed to the Kafka clients without their prefix.
 */
export const accessSettings = {
  /** Some brokers of the cluster that stores the schemas, as HOST:PORT, separated by commas. */
  bootstrapServers: text('kafkastore.bootstrap.servers', 'localhost:9092'),
  /**
   * The security protocol for connections to Kafka: `PLAINTEXT` (the default), `SSL`, `SASL_PLAINTEXT` or `SASL_SSL`.
   */
  securityProtocol: restricting(text('kafkastore.security.protocol', undefined)),
  /**
   * A file with the operations that each user may perform on which subjects. By default, every caller may do
   * everything.
   */
  accessFile: restricting(text('subject.access.file', undefined)),
};
