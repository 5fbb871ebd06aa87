/** Allows only the config provider classes that the operator lists in a system property. Source: AbstractConfig. */
import { ConfigError } from '@skarab/base';
import { type ConfigProviderFactory, providerDefinitions } from './config-variables.ts';

type Properties = ReadonlyMap<string, string>;

const ALLOWED_PROVIDERS = 'org.apache.kafka.automatic.config.providers';

/**
 * Returns a provider factory that accepts only the classes listed in the system properties, and throws ConfigError for
 * others. Without such a list, all classes are allowed. The providers in the operator's own configuration `file` are
 * always allowed, but only with the parameters given in that file.
 */
export function allowedProviders(
  providerFor: ConfigProviderFactory,
  systemProperties: Properties,
  file: Properties = new Map(),
): ConfigProviderFactory {
  const allowed = systemProperties.get(ALLOWED_PROVIDERS)?.split(',');
  if (allowed === undefined) return providerFor;
  const ofFile = providerDefinitions(file);
  return (className, parameters) => {
    const isOfFile = ofFile.some((one) => one.className === className && areEqual(one.parameters, parameters));
    if (isOfFile || allowed.some((one) => one.trim() === className)) return providerFor(className, parameters);
    const text = `${className} is not allowed. Update System property '${ALLOWED_PROVIDERS}' to allow ${className}`;
    throw new ConfigError('config.providers', className, text, text);
  };
}

function areEqual(a: Properties, b: Properties): boolean {
  return a.size === b.size && [...a].every(([name, value]) => b.get(name) === value);
}
