/**
 * Replaces variables in values, `${provider:[path:]key}`, with values from configuration providers, so that secrets
 * need not be in the file.
 *
 * `config.providers=env` and `config.providers.env.class=…` configure providers; the caller supplies the
 * implementations. A variable is not replaced if its provider is not configured or does not know it.
 * Source: ConfigTransformer, AbstractConfig.
 */
import { ConfigError } from '@skarab/base';

/** Supplies the values of variables. `path` is '' if the variable has none. */
export interface ConfigProvider {
  get(path: string, key: string): string | undefined;
}

/**
 * Creates a config provider from its class name and its `config.providers.<name>.param.*` parameters. Returns undefined
 * if the class is unknown.
 */
export type ConfigProviderFactory = (
  className: string,
  parameters: ReadonlyMap<string, string>,
) => ConfigProvider | undefined;

/**
 * The minimum length of a fragment of a secret that is searched for in error messages. Shorter fragments would match by
 * chance.
 */
const MIN_QUOTED_LENGTH = 3;
const variablePattern = /\$\{([^}]*?):(?:([^}]*?):)?([^}]*?)\}/g;

/**
 * Returns the properties with all variables replaced.
 *
 * @throws ConfigError for an unknown provider class.
 */
export function resolveConfigVariables(
  properties: ReadonlyMap<string, string>,
  providerFor: ConfigProviderFactory,
): ReadonlyMap<string, string> {
  const providers = configuredProviders(properties, providerFor);
  if (providers.size === 0) return properties;
  return new Map([...properties].map(([name, value]) => [name, replaceVariables(value, providers)]));
}

/**
 * Replaces the variables in one string, and calls `onReplaced` with each variable and its value.
 *
 * @throws ConfigError if a provider fails.
 */
export function replaceVariables(
  text: string,
  providers: ReadonlyMap<string, ConfigProvider>,
  onReplaced?: (variable: string, value: string) => void,
): string {
  return text.replace(variablePattern, (variable: string, name: string, path: string | undefined, key: string) => {
    const value = providers.get(name)?.get(path ?? '', key);
    if (value !== undefined) onReplaced?.(variable, value);
    return value ?? variable;
  });
}

/**
 * Calls `use` with the resolved properties.
 *
 * @throws the errors of `resolveConfigVariables` and of `use`. Their messages never quote a value that came from a
 * provider, because it may be secret.
 */
export function withResolvedVariables<Result>(
  properties: ReadonlyMap<string, string>,
  providerFor: ConfigProviderFactory,
  use: (resolved: ReadonlyMap<string, string>) => Result,
): Result {
  const resolved = resolveConfigVariables(properties, providerFor);
  try {
    return use(resolved);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    const quoted = [...resolved].find(
      ([name, value]) => value !== properties.get(name) && (name === error.option || quotes(error.message, value)),
    );
    if (quoted === undefined) throw error;
    const option = error.option || quoted[0];
    const text = `Invalid value for configuration ${option}. The reason is hidden, because it could quote what a configuration provider has returned for ${quoted[0]}.`;
    throw new ConfigError(option, null, text, text);
  }
}

/**
 * Returns whether a message quotes any part of a value. Parts count too, because parsers trim values, split them and
 * change their case before they quote them.
 */
function quotes(message: string, value: string): boolean {
  const text = message.toLowerCase();
  const parts = value.toLowerCase().split(/[\s,:;="'/]+/);
  return parts.some((part) => part.length >= MIN_QUOTED_LENGTH && text.includes(part));
}

export interface ProviderDefinition {
  readonly name: string;
  readonly className: string;
  readonly parameters: ReadonlyMap<string, string>;
}

/** Returns the providers that the properties configure. */
export function providerDefinitions(properties: ReadonlyMap<string, string>): ProviderDefinition[] {
  return (properties.get('config.providers') ?? '').split(',').flatMap((name) => {
    const className = properties.get(`config.providers.${name}.class`);
    if (className === undefined) return [];
    return [{ name, className, parameters: withoutPrefix(properties, `config.providers.${name}.param.`) }];
  });
}

/**
 * Creates the providers that the properties configure, and returns them keyed by name.
 *
 * @throws ConfigError for an unknown class.
 */
export function configuredProviders(
  properties: ReadonlyMap<string, string>,
  providerFor: ConfigProviderFactory,
): Map<string, ConfigProvider> {
  const providers = new Map<string, ConfigProvider>();
  for (const { name, className, parameters } of providerDefinitions(properties)) {
    const provider = providerFor(className, parameters);
    if (provider === undefined) {
      const reason = 'Could not load config provider class or one of its dependencies';
      throw new ConfigError(`config.providers.${name}.class`, className, reason);
    }
    providers.set(name, provider);
  }
  if (providers.size > 0) checkRestrictionNames(properties);
  return providers;
}

/**
 * Rejects a provider's allowlist setting if its name has a wrong prefix. The setting would be ignored, and the provider
 * could read everything.
 *
 * @throws ConfigError
 */
function checkRestrictionNames(properties: ReadonlyMap<string, string>): void {
  for (const name of properties.keys()) {
    if (!/^config\.providers?\..*allow(ed|list)/.test(name) || name.endsWith('.class')) continue;
    const provider = /^(config\.providers\..+?)\.param\./.exec(name)?.[1];
    if (properties.has(`${provider}.class`)) continue;
    const text = `${name} would have no effect. Write config.providers.NAME.param.PARAMETER, with the name of a provider.`;
    throw new ConfigError(name, null, text, text);
  }
}

function withoutPrefix(properties: ReadonlyMap<string, string>, prefix: string): Map<string, string> {
  const found = [...properties].filter(([name]) => name.startsWith(prefix) && name.length > prefix.length);
  return new Map(found.map(([name, value]) => [name.slice(prefix.length), value]));
}
