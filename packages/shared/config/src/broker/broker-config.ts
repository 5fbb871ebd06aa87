/**
 * The validated configuration of a broker, a controller, or a node with both roles.
 *
 * Immutable: a dynamic update creates a new instance (`dynamic-broker-config.ts`).
 */
import { brokerWarnings } from './broker-warnings.ts';
import { type InertConfig, inertConfigsIn } from './inert-broker-configs.ts';
import { ParsedBrokerConfig } from './parsed-broker-config.ts';
import { checkBrokerConfig } from './validate-broker.ts';

export class BrokerConfig extends ParsedBrokerConfig {
  private constructor(properties: ReadonlyMap<string, string>) {
    super(properties);
    checkBrokerConfig(this);
  }

  /**
   * Parses and validates a configuration like a starting Kafka node.
   *
   * @throws ConfigError with Kafka's message.
   */
  static fromProperties(properties: ReadonlyMap<string, string>): BrokerConfig {
    return new BrokerConfig(properties);
  }

  /**
   * The warnings to log at startup. They cover questionable values, unknown names, and configurations that have no
   * effect.
   */
  get warnings(): readonly string[] {
    return brokerWarnings(this);
  }

  /** The configurations that are set to a non-default value but have no effect. */
  get inertConfigs(): readonly InertConfig[] {
    return inertConfigsIn(this);
  }
}
