/**
 * The configurations of OAUTHBEARER for one login, with Kafka's restrictions for URLs and files.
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

export class OAuthConfigs {
  readonly get: ConfigReader;
  /** Options of the login module. */
  readonly options: ReadonlyMap<string, string>;
  readonly #systemProperties: ReadonlyMap<string, string> | undefined;

  /** `systemProperties` name the URLs and files that are allowed; undefined allows all. */
  constructor(
    get: ConfigReader,
    module: LoginModule | undefined,
    systemProperties: ReadonlyMap<string, string> | undefined,
  ) {
    this.get = get;
    this.options = module?.options ?? new Map();
    this.#systemProperties = systemProperties;
  }

  /** Errors: `ConfigError` if the URL is missing, malformed or not allowed. */
  url(name: 'sasl.oauthbearer.jwks.endpoint.url' | 'sasl.oauthbearer.token.endpoint.url'): URL {
    const text = this.get(name)?.trim() ?? '';
    if (text === '') throw optionError(name, `The OAuth configuration option ${name} value is required`);
    const url = URL.parse(text);
    if (url === null || !PROTOCOLS.has(url.protocol))
      throw optionError(name, `The OAuth configuration option ${name} contains a URL (${text}) that is malformed`);
    this.#checkAllowed('URL', name, text);
    return url;
  }

  /** Returns the path of a file, or null if none is configured. Errors: `ConfigError` if it is not allowed. */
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

  /** Returns a configuration, or else the deprecated option of the login module. */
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
    if (this.#systemProperties === undefined) return;
    const property = ALLOWED[what];
    const allowed = (this.#systemProperties.get(property) ?? '').split(',').map((one) => one.trim());
    if (allowed.includes(value)) return;
    const text = `The ${what} cannot be accessed due to restrictions. Update the system property '${property}' to allow the ${what} to be accessed.`;
    throw new ConfigError(name, value, text);
  }
}

function optionError(name: string, text: string): ConfigError {
  return new ConfigError(name, null, text, text);
}
