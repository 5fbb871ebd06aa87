/**
 * Finds the JAAS login modules of a listener: in its configuration, or in the file that the system property
 * `java.security.auth.login.config` names.
 *
 * Source: org.apache.kafka.common.security.JaasContext.loadServerContext.
 */
import { ConfigError, KafkaError } from '@skarab/base';
import type { BrokerConfig } from '@skarab/config';
import {
  isKnownModule,
  JAAS_FILE_PROPERTY,
  type LoginModule,
  moduleFor,
  parseJaasConfig,
  readJaasFile,
} from '@skarab/security';

const JAAS_CONFIG = 'sasl.jaas.config';
const SERVER_CONTEXT = 'KafkaServer';

export class LoginContexts {
  /** The Java system properties that were passed to this node. */
  readonly systemProperties: ReadonlyMap<string, string>;
  #contexts: ReadonlyMap<string, readonly LoginModule[]> | undefined;

  constructor(systemProperties: ReadonlyMap<string, string> = new Map()) {
    this.systemProperties = systemProperties;
  }

  /**
   * Returns the JAAS login modules of a listener. The same modules configure this node's connections to that listener
   * on other nodes.
   *
   * @throws ConfigError if no module is configured, or if the configuration is malformed.
   */
  modulesOf(config: BrokerConfig, listener: string, mechanism: string): readonly LoginModule[] {
    const option = `${config.forListener(listener).prefix}${mechanism.toLowerCase()}.${JAAS_CONFIG}`;
    const configured = config.originals.get(option);
    if (configured !== undefined) return [parsed(option, configured)];
    const ownContext = `${listener.toLowerCase()}.${SERVER_CONTEXT}`;
    this.#contexts ??= readJaasFile(this.systemProperties);
    const contexts = this.#contexts;
    const modules = contexts.get(ownContext) ?? contexts.get(SERVER_CONTEXT);
    if (modules !== undefined) return modules;
    const text =
      `Could not find a '${SERVER_CONTEXT}' or '${ownContext}' entry in the JAAS configuration. ` +
      `System property '${JAAS_FILE_PROPERTY}' is ${this.systemProperties.get(JAAS_FILE_PROPERTY) ?? 'not set'}`;
    throw new ConfigError(option, null, text, text);
  }

  /**
   * Returns the JAAS login module of a mechanism. One context in a JAAS file may contain modules for several
   * mechanisms.
   *
   * @throws ConfigError if the JAAS configuration is missing or malformed, or names an unknown module.
   */
  moduleOf(config: BrokerConfig, listener: string, mechanism: string): LoginModule | undefined {
    const modules = this.modulesOf(config, listener, mechanism);
    const unknown = modules.find((module) => !isKnownModule(module));
    if (unknown === undefined) return moduleFor(modules, mechanism);
    const text = `No LoginModule found for ${unknown.name}: only those of Kafka and Java's Krb5LoginModule are supported`;
    throw new ConfigError(JAAS_CONFIG, unknown.name, text, text);
  }
}

/**
 * Parses the JAAS configuration in an option.
 *
 * @throws ConfigError if it is malformed. The message does not quote the text, because the text contains passwords.
 */
function parsed(option: string, text: string): LoginModule {
  try {
    return parseJaasConfig(text);
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error;
    const { message } = error;
    throw new ConfigError(option, null, message, `${option}: ${message}`);
  }
}
