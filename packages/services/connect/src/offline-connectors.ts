/** Reads connector files as a worker would, for commands that run without one. */
import { kafkaProviders, resolveConfigVariables } from '@skarab/config';
import { type Converter, type ConverterPlugin, type Properties, pluginContext, withoutPrefix } from '@skarab/connector';
import { readConnectorFile } from './connector-file.ts';
import { PluginCatalogue, requirePluginCode } from './core/plugin-catalogue.ts';
import { builtInPlugins } from './plugins/built-in-plugins.ts';

type Environment = Parameters<typeof kafkaProviders>[0];

export class OfflineConnectors {
  readonly #worker: ReadonlyMap<string, string>;
  readonly #env: Environment;

  /** `worker` has the worker's properties. Only its converters and config providers are used. */
  constructor(worker: ReadonlyMap<string, string>, env: Environment) {
    this.#worker = worker;
    this.#env = env;
  }

  /**
   * Returns a connector's configuration, with its placeholders resolved.
   *
   * @throws ConfigError
   */
  read(path: string): Properties {
    return this.#resolve(readConnectorFile(path, path).config);
  }

  /**
   * Creates the built-in converter that a connector uses. Default: JsonConverter, as in a worker.
   *
   * @throws ConfigError
   */
  converter(role: 'key' | 'value', config: Properties): Converter {
    const name = `${role}.converter`;
    const owner = name in config ? config : this.#resolve(Object.fromEntries(this.#worker));
    const entry = new PluginCatalogue(builtInPlugins()).require(name, owner[name]?.trim() ?? 'JsonConverter', [
      'converter',
    ]);
    const plugin = requirePluginCode<ConverterPlugin>(entry);
    // Reading must show what the record has, and not the default of its field.
    const keepsNulls = { 'replace.null.with.default': 'false', 'ignore.default.for.nullables': 'true' };
    return plugin.create!(
      pluginContext(plugin, { ...withoutPrefix(owner, `${name}.`), ...keepsNulls }),
      role === 'key',
    );
  }

  #resolve(properties: Properties): Properties {
    const providers = [...this.#worker].filter(([name]) => name.startsWith('config.providers'));
    return Object.fromEntries(
      resolveConfigVariables(new Map([...providers, ...Object.entries(properties)]), kafkaProviders(this.#env)),
    );
  }
}
