/**
 * Keeps the passwords of `mm2.properties` out of the config topic: connectors get placeholders, which each process
 * resolves from its own file.
 */
import { type ConfigProviderFactory, isSecretSetting, providerDefinitions } from '@skarab/config';
import type { Properties } from '@skarab/connector';

const NAME = 'mm2';
const ALLOWLIST = 'allowlist.pattern';
const CLASS_NAME = 'skarab.ReplicatorFileProvider';

/** Replaces each secret with a placeholder, unless it already refers to one of the file's own config providers. */
export function withPlaceholders(file: Properties): Properties {
  const own = providerDefinitions(new Map(Object.entries(file))).map(({ name }) => `\${${name}:`);
  const isLiteral = (value: string): boolean => !own.some((start) => value.includes(start));
  const entries = Object.entries(file).map(([name, value]) => [
    name,
    isSecretSetting(name, value) && isLiteral(value) ? `\${${NAME}:${name}}` : value,
  ]);
  return Object.fromEntries(entries);
}

/**
 * Returns the worker properties that add the config provider for this file's placeholders.
 *
 * The properties also give full access to environment providers that have no allowlist. This is safe because the author
 * of `mm2.properties` operates the process.
 */
export function providerProperties(file: Properties): Properties {
  const names = [file['config.providers'], NAME].filter((name) => name !== undefined);
  const allowlists = providerDefinitions(new Map(Object.entries(file)))
    .filter(({ className, parameters }) => className.endsWith('.EnvVarConfigProvider') && !parameters.has(ALLOWLIST))
    .map(({ name }) => [`config.providers.${name}.param.${ALLOWLIST}`, '.*']);
  return {
    ...Object.fromEntries(allowlists),
    'config.providers': names.join(),
    [`config.providers.${NAME}.class`]: CLASS_NAME,
  };
}

export function withFileProvider(file: Properties, others: ConfigProviderFactory): ConfigProviderFactory {
  const provider = { get: (_path: string, name: string) => (Object.hasOwn(file, name) ? file[name] : undefined) };
  return (className, parameters) => (className === CLASS_NAME ? provider : others(className, parameters));
}
