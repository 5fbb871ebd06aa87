/** The secrets that a configuration has as they are, without a placeholder. Responses show a mask instead, which a request may send back. */

import { HIDDEN, isAddressName, isSecretSetting, passwordsIn } from '@skarab/config';
import type { Properties } from '@skarab/connector';
import { ConnectError } from './connect-error.ts';
import { pluginUses, type WorkerProfile } from './connector-config.ts';
import { CONNECTOR_TYPES, type PluginCatalogue, type PluginDescription } from './plugin-catalogue.ts';
import { MIN_SECRET_LENGTH } from './secrets.ts';

export class LiteralSecrets {
  readonly #plugins: PluginCatalogue;
  readonly #worker: WorkerProfile;
  readonly #placeholders: readonly string[];

  /** `providers` are the names of the worker's providers of placeholders. */
  constructor(plugins: PluginCatalogue, worker: WorkerProfile, providers: Iterable<string>) {
    this.#plugins = plugins;
    this.#worker = worker;
    this.#placeholders = Array.from(providers, (name) => `\${${name}:`);
  }

  /** Returns a test for the settings of a connector or of its tasks: whether a name, a type or a URL shows that the value is a secret. */
  testFor(config: Properties): (name: string, value: string) => boolean {
    const passwordsOf = (plugin: PluginDescription | undefined, prefix: string): string[] =>
      Object.entries(plugin?.settings ?? {}).flatMap(([name, { type }]) => (type === 'PASSWORD' ? prefix + name : []));
    const passwords = new Set([
      ...passwordsOf(this.#connectorOf(config), ''),
      ...pluginUses(config, this.#worker).flatMap(({ setting, className, type }) =>
        passwordsOf(this.#plugins.find(className, [type]), `${setting.replace(/\.type$/, '')}.`),
      ),
    ]);
    // A URL has the type of a password only because it may contain one.
    return (name, value) =>
      value !== '' && (isSecretSetting(name, value) || (passwords.has(name) && !name.endsWith('.url')));
  }

  /** Returns the names of the literal secrets of a connector, or of one of its tasks, in which they may have other names. */
  namesIn(config: Properties, task = config): string[] {
    const isSecret = this.testFor(config);
    const moved = task === config ? [] : this.namesIn(config).map((name) => config[name]!);
    const isMoved = (name: string, value: string): boolean =>
      name !== 'task.class' &&
      value !== config[name] &&
      moved.some((secret) => secret.length >= MIN_SECRET_LENGTH && value.includes(secret));
    return Object.entries(task)
      .filter(([, value]) => !this.#isOnlyReferenced(value))
      .flatMap(([name, value]) => (isSecret(name, value) || isMoved(name, value) ? name : []));
  }

  /** Returns the configuration of a connector, or of one of its tasks, as responses show it. */
  shown(config: Properties, task = config): Properties {
    if (this.#worker.settings.showsSecrets) return task;
    return { ...task, ...Object.fromEntries(this.namesIn(config, task).map((name) => [name, HIDDEN])) };
  }

  /**
   * Replaces each mask in `given` with the value that the same connector has for the same setting.
   * Errors: ConnectError 400 if it has none, or if the secret would then reach another plugin or another address.
   */
  restored(given: Properties, stored: Properties | undefined): Properties {
    const [kept, isSecret] = [new Set(stored && this.namesIn(stored)), this.testFor(given)];
    // Other settings may really have this text, such as the replacement of MaskField.
    const mayBeSecret = (name: string): boolean =>
      kept.has(name) || isSecret(name, HIDDEN) || isAddressName(name) || isSecretSetting(name, ':');
    const masked = Object.keys(given).filter((name) => given[name] === HIDDEN && mayBeSecret(name));
    if (masked.length === 0) return given;
    const refusal = (names: readonly string[], reason: string): ConnectError =>
      new ConnectError(400, `Send the value of ${names.join(', ')}. ${HIDDEN} keeps a stored secret, but ${reason}.`);
    const missing = masked.filter((name) => !kept.has(name));
    if (stored === undefined || missing.length > 0) throw refusal(missing, 'this connector has none there');
    const config = { ...given, ...Object.fromEntries(masked.map((name) => [name, stored[name]!])) };
    const changed = Object.keys({ ...stored, ...config }).find((name) =>
      name === 'connector.class'
        ? this.#connectorOf(stored) !== this.#connectorOf(config)
        : isAddressName(name) && stored[name] !== config[name],
    );
    if (changed !== undefined) throw refusal(masked, `not while ${changed} changes`);
    return config;
  }

  /** A value with a placeholder may have a literal secret beside it, such as in a second header. */
  #isOnlyReferenced(value: string): boolean {
    if (!this.#placeholders.some((start) => value.includes(start))) return false;
    return passwordsIn(value.replace(/\$\{[^}]*\}/g, '$')).every((secret) => secret.includes('$'));
  }

  #connectorOf(config: Properties): PluginDescription | undefined {
    return this.#plugins.find(config['connector.class'], CONNECTOR_TYPES);
  }
}
