/**
 * The configuration of one listener: `listener.name.<name>.<key>` overrides `<key>`, and
 * `listener.name.<name>.<mechanism>.<key>` applies to one SASL mechanism.
 *
 * Source: AbstractConfig.valuesWithPrefixOverride, ListenerName.configPrefix.
 */
import { parseConfigValue } from '../config-def.ts';
import { ConfigValues } from '../config-values.ts';
import type { BrokerConfigValues } from '../generated/broker-configs.ts';
import { brokerConfigDef } from '../resource-defs.ts';
import type { ListenerSource } from './listeners.ts';

/** @throws getters throw `ConfigError` for an invalid override. */
export class ListenerConfig {
  readonly #source: ListenerSource;
  /** The prefix of this listener's overrides: `listener.name.<name>.` */
  readonly prefix: string;

  constructor(source: ListenerSource, listener: string) {
    this.#source = source;
    this.prefix = `listener.name.${listener.toLowerCase()}.`;
  }

  get<K extends keyof BrokerConfigValues & string>(name: K): BrokerConfigValues[K] {
    return this.#override(this.prefix + name, name) ?? this.#source.values.get(name);
  }

  /**
   * Returns the value for one SASL mechanism of this listener; undefined if neither the mechanism nor the listener
   * overrides it.
   */
  getForMechanism<K extends keyof BrokerConfigValues & string>(
    mechanism: string,
    name: K,
  ): BrokerConfigValues[K] | undefined {
    const ofMechanism = `${this.prefix}${mechanism.toLowerCase()}.${name}`;
    return this.#override(ofMechanism, name) ?? this.#override(this.prefix + name, name);
  }

  #override<K extends keyof BrokerConfigValues & string>(fullName: string, name: K): BrokerConfigValues[K] | undefined {
    const text = this.#source.originals.get(fullName);
    const key = brokerConfigDef.get(name);
    if (text === undefined || key === undefined) return undefined;
    return new ConfigValues<BrokerConfigValues>(new Map([[name, parseConfigValue(key, text)]])).get(name);
  }
}
