/**
 * The catalogue of one service's properties. It maps environment variables to properties, and finds the properties that
 * have no effect. An ignored property that is meant to restrict access prevents the start.
 */
import { readSettings, type Setting, type SettingTable } from '@skarab/config/settings';
import {
  type HttpEnvironment,
  httpSettings,
  isSecurityProperty,
  parseHttpProperties,
  withoutEffect,
} from '@skarab/http';
import { reasonToReject } from './ignored-restrictions.ts';
import type { ServiceOptions } from './service.ts';
import { serviceSettings } from './service-settings.ts';

type Properties = ReadonlyMap<string, string>;

export interface DeclaredProperties {
  /**
   * The prefix of the service's environment variables. With `KAFKA_REST_`, the variable `KAFKA_REST_HOST_NAME` sets
   * `host.name`.
   */
  readonly variablePrefix: string;
  /** The service's own setting tables. The settings that all services share are added automatically. */
  readonly tables: readonly SettingTable[];
  /** Returns whether the service passes a property on, for example to its Kafka clients. */
  readonly isPassedOn: (name: string) => boolean;
}

export class PropertyCatalogue {
  readonly variablePrefix: string;
  /** All settings of the service, including those that every service has. */
  readonly settings: readonly Setting<unknown>[];
  readonly #isPassedOn: (name: string) => boolean;
  readonly #names: ReadonlySet<string>;
  readonly #restricting: readonly string[];

  constructor({ variablePrefix, tables, isPassedOn }: DeclaredProperties) {
    const all: readonly SettingTable[] = [...tables, serviceSettings, httpSettings];
    const settings = all.flatMap((table) => Object.values(table));
    this.variablePrefix = variablePrefix;
    this.settings = settings;
    this.#isPassedOn = isPassedOn;
    this.#names = new Set(settings.map(({ kafkaName }) => kafkaName));
    this.#restricting = settings.filter(({ isRestricting }) => isRestricting).map(({ kafkaName }) => kafkaName);
  }

  /** Returns whether the property is one of the declared `settings`. */
  has(name: string): boolean {
    return this.#names.has(name);
  }

  /** Returns the properties that environment variables set, as in Confluent's container images. */
  variablesIn(env: HttpEnvironment['env']): Map<string, string> {
    const properties = new Map<string, string>();
    for (const [variable, value] of Object.entries(env)) {
      if (value === undefined || !variable.startsWith(this.variablePrefix)) continue;
      const name = variable.slice(this.variablePrefix.length).toLowerCase().replaceAll('_', '.');
      // Skip unknown variables, because other programs use the same prefix, as in SCHEMA_REGISTRY_URL. An unknown
      // variable that looks like a restriction is not skipped.
      if (this.#hasEffect(name) || reasonToReject(name, value, this.#restricting) !== undefined)
        properties.set(name, value);
    }
    return properties;
  }

  /** Returns the names of the properties that have no effect. */
  ignoredIn(properties: Properties): string[] {
    return [...properties.keys()].filter((name) => !this.#hasEffect(name));
  }

  /**
   * Returns the options that all services take from their properties. It also reads the files that these properties
   * name.
   *
   * @throws ConfigError for an invalid value, and for a property that is meant to restrict access but has no effect.
   */
  commonOptions(
    properties: Properties,
    environment: HttpEnvironment,
  ): Pick<ServiceOptions, 'host' | 'port' | 'advertisedHost' | 'http'> {
    for (const name of this.ignoredIn(properties)) this.checkIgnored(name, properties.get(name)!);
    const { host, port, ...http } = parseHttpProperties(properties, environment);
    return { host, port, http, ...readSettings(serviceSettings, properties) };
  }

  /** @throws ConfigError if this ignored property is meant to restrict access. */
  checkIgnored(name: string, value: string): void {
    const reason = reasonToReject(name, value, this.#restricting);
    if (reason !== undefined) throw withoutEffect(name, reason);
  }

  #hasEffect(name: string): boolean {
    return this.has(name) || isSecurityProperty(name) || this.#isPassedOn(name);
  }
}
