/**
 * The OAUTHBEARER configurations of one login module, with Kafka's allowlists for URLs and files.
 *
 * Source: org.apache.kafka.common.security.oauthbearer.internals.secured.ConfigurationUtils.
 */
import { ConfigError } from '@skarab/base';
import type { BrokerConfigValues } from '@skarab/config';
import type { LoginModule } from '../../core/jaas.ts';

const ALLOWED = {
  URL: 'org.apache.kafka.sasl.oauthbearer.allowed.urls',
  file: 'org.apache.kafka.sasl.oauthbearer.allowed.files',
} as const;
const PROTOCOLS: ReadonlySet<string> = new Set(['http:', 'https:', 'file:']);

/** Returns the value of a configuration. */
export type ConfigReader = <K extends keyof BrokerConfigValues & string>(name: K) => BrokerConfigValues[K];

/**
 * Returns the URLs or files that Kafka's system properties allow for OAuth, or undefined if the property is not set.
 */
export function allowedByKafkaOpts(
  system: ReadonlyMap<string, string>,
  what: keyof typeof ALLOWED,
): string[] | undefined {
  return system
    .get(ALLOWED[what])
    ?.split(',')
    .flatMap((one) => one.trim() || []);
}

interface OAuthContext {
  /** Java's system properties, which list the URLs and files that are allowed. */
  readonly systemProperties: ReadonlyMap<string, string>;
  /**
   * If true, an allowlist that is not set allows nothing, as on Kafka's brokers. By default, an allowlist that is not
   * set allows everything.
   */
  readonly needsAllowlists?: boolean;
}

export class OAuthConfigs {
  readonly get: ConfigReader;
  /** Options of the login module. */
  readonly options: ReadonlyMap<string, string>;
  readonly #context: OAuthContext;

  constructor(get: ConfigReader, module: LoginModule | undefined, context: OAuthContext) {
    this.get = get;
    this.options = module?.options ?? new Map();
    this.#context = context;
  }

  /** @throws ConfigError if the URL is missing, malformed or not allowed. */
  url(name: 'sasl.oauthbearer.jwks.endpoint.url' | 'sasl.oauthbearer.token.endpoint.url'): URL {
    const text = this.get(name)?.trim() ?? '';
    if (text === '') throw optionError(name, `The OAuth configuration option ${name} value is required`);
    const url = URL.parse(text);
    if (url === null || !PROTOCOLS.has(url.protocol))
      throw optionError(name, `The OAuth configuration option ${name} contains a URL (${text}) that is malformed`);
    this.#checkAllowed('URL', name, text);
    return url;
  }

  /**
   * Returns the path of a file, or null if none is configured.
   *
   * @throws ConfigError if it is not allowed.
   */
  file(
    name:
      | 'sasl.oauthbearer.assertion.file'
      | 'sasl.oauthbearer.assertion.private.key.file'
      | 'sasl.oauthbearer.assertion.template.file',
  ): string | null {
    const path = this.get(name);
    if (path !== null) this.#checkAllowed('file', name, path);
    return path;
  }

  /**
   * Returns the value of a configuration. If the configuration is not set, falls back on the corresponding login module
   * option, which is deprecated.
   */
  getOrOption(
    name:
      | 'sasl.oauthbearer.client.credentials.client.id'
      | 'sasl.oauthbearer.client.credentials.client.secret'
      | 'sasl.oauthbearer.scope',
    option: string,
  ): string | null {
    return this.get(name) ?? this.options.get(option) ?? null;
  }

  #checkAllowed(what: keyof typeof ALLOWED, name: string, value: string): void {
    const { systemProperties, needsAllowlists = false } = this.#context;
    const property = ALLOWED[what];
    if (allowedByKafkaOpts(systemProperties, what)?.includes(value) ?? !needsAllowlists) return;
    const text = `The ${what} cannot be accessed due to restrictions. Update the system property '${property}' to allow the ${what} to be accessed.`;
    throw new ConfigError(name, value, text);
  }
}

function optionError(name: string, text: string): ConfigError {
  return new ConfigError(name, null, text, text);
}
