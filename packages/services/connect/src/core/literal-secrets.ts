/**
 * Finds secrets that are written literally in a configuration, rather than as a config provider placeholder. REST
 * responses mask them as `[hidden]`, and a request may send that mask back to keep the stored value.
 */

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

  /** `providers` are the names of the worker's config providers. */
  constructor(plugins: PluginCatalogue, worker: WorkerProfile, providers: Iterable<string>) {
    this.#plugins = plugins;
    this.#worker = worker;
    this.#placeholders = Array.from(providers, (name) => `\${${name}:`);
  }

  /**
   * Returns a predicate that says whether a setting of this connector or its tasks is secret. A setting is secret if
   * its name suggests so, if it has the type PASSWORD, or if it is a URL with credentials.
   */
  secretPredicate(config: Properties): (name: string, value: string) => boolean {
    const passwordsOf = (plugin: PluginDescription | undefined, prefix: string): string[] =>
      Object.entries(plugin?.settings ?? {}).flatMap(([name, { type }]) => (type === 'PASSWORD' ? prefix + name : []));
    const passwords = new Set([
      ...passwordsOf(this.#connectorOf(config), ''),
      ...pluginUses(config, this.#worker).flatMap(({ setting, className, type }) =>
        passwordsOf(this.#plugins.find(className, [type]), `${setting.replace(/\.type$/, '')}.`),
      ),
    ]);
    // A URL setting may have the PASSWORD type only because it could contain a password. Treat it as secret only if it
    // actually contains one.
    return (name, value) =>
      value !== '' && (isSecretSetting(name, value) || (passwords.has(name) && !name.endsWith('.url')));
  }

  /**
   * Returns the names of the settings that hold literal secrets. If `task` is given, it searches that task
   * configuration instead, where the connector may have copied a secret into a setting with another name.
   */
  namesIn(config: Properties, task = config): string[] {
    const isSecret = this.secretPredicate(config);
    const moved = task === config ? [] : this.namesIn(config).map((name) => config[name]!);
    const isMoved = (name: string, value: string): boolean =>
      name !== 'task.class' &&
      value !== config[name] &&
      moved.some((secret) => secret.length >= MIN_SECRET_LENGTH && value.includes(secret));
    return Object.entries(task)
      .filter(([, value]) => !this.#isOnlyReferenced(value))
      .flatMap(([name, value]) => (isSecret(name, value) || isMoved(name, value) ? name : []));
  }

  /**
   * Returns a connector or task configuration with its literal secrets masked, unless `connector.secrets.show` is set.
   */
  redactSecrets(config: Properties, task = config): Properties {
    if (this.#worker.settings.showsSecrets) return task;
    return { ...task, ...Object.fromEntries(this.namesIn(config, task).map((name) => [name, HIDDEN])) };
  }

  /**
   * Replaces each `[hidden]` in `given` with the connector's stored value for that setting.
   *
   * @throws ConnectError 400 if there is no stored secret.
   * @throws ConnectError 400 if the request changes the plugin or an address, which could send the secret elsewhere.
   */
  restoreSecrets(given: Properties, stored: Properties | undefined): Properties {
    const kept = new Set(stored && this.namesIn(stored));
    const isSecret = this.secretPredicate(given);
    // In a setting that is not a secret, `[hidden]` may be meant literally, for example as MaskField's replacement.
    const mayBeSecret = (name: string): boolean =>
      kept.has(name) || isSecret(name, HIDDEN) || isAddressName(name) || isSecretSetting(name, ':');
    const masked = Object.keys(given).filter((name) => given[name] === HIDDEN && mayBeSecret(name));
    if (masked.length === 0) return given;

    const maskError = (names: readonly string[], reason: string): ConnectError =>
      new ConnectError(400, `Send the value of ${names.join(', ')}. ${HIDDEN} keeps a stored secret, but ${reason}.`);
    const missing = masked.filter((name) => !kept.has(name));
    if (stored === undefined || missing.length > 0) throw maskError(missing, 'this connector has none there');

    const config = { ...given, ...Object.fromEntries(masked.map((name) => [name, stored[name]!])) };
    const changed = Object.keys({ ...stored, ...config }).find((name) =>
      name === 'connector.class'
        ? this.#connectorOf(stored) !== this.#connectorOf(config)
        : isAddressName(name) && stored[name] !== config[name],
    );
    if (changed !== undefined) throw maskError(masked, `not while ${changed} changes`);
    return config;
  }

  /**
   * Whether all secrets in a value are placeholders. Finding one placeholder is not enough: a list of HTTP headers, for
   * example, may also contain a literal secret.
   */
  #isOnlyReferenced(value: string): boolean {
    if (!this.#placeholders.some((start) => value.includes(start))) return false;
    return passwordsIn(value.replace(/\$\{[^}]*\}/g, '$')).every((secret) => secret.includes('$'));
  }

  #connectorOf(config: Properties): PluginDescription | undefined {
    return this.#plugins.find(config['connector.class'], CONNECTOR_TYPES);
  }
}
