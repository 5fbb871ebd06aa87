/**
 * Kafka's three configuration providers: `${env:NAME}`, `${file:/path:key}` and `${directory:/path:file}` in property
 * files of brokers and clients.
 *
 *     config.providers=file
 *     config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider
 *     config.providers.file.param.allowed.paths=/etc/secrets
 *
 * Source: EnvVarConfigProvider, FileConfigProvider, DirectoryConfigProvider (KIP-297, KIP-421, KIP-632, KIP-887,
 * KIP-993). Other provider classes are not supported.
 */

import { existsSync, statSync } from 'node:fs';
import { basename, isAbsolute, join, normalize, sep } from 'node:path';
import { ConfigError, messageOf } from '@skarab/base';
import { JavaPattern } from '@skarab/base/java-regex';
import type { ConfigProvider, ConfigProviderFactory } from '../config-variables.ts';
import { misspelledName } from '../misspelled-name.ts';
import { parseProperties } from '../properties.ts';
import { allowedPath } from './allowed-paths.ts';
import { readNamedFile } from './named-file.ts';

type Environment = Readonly<Record<string, string | undefined>>;

const PACKAGE = 'org.apache.kafka.common.config.provider.';

/** Returns a factory of providers by class name; EnvVarConfigProvider reads from `env`. */
export function kafkaProviders(env: Environment): ConfigProviderFactory {
  return (className, parameters) => {
    switch (className) {
      case `${PACKAGE}EnvVarConfigProvider`:
        return envProvider(env, restriction(parameters, 'allowlist.pattern'));
      case `${PACKAGE}FileConfigProvider`:
        return fileProvider(allowedPaths(restriction(parameters, 'allowed.paths')));
      case `${PACKAGE}DirectoryConfigProvider`:
        return directoryProvider(allowedPaths(restriction(parameters, 'allowed.paths')));
      default:
        return undefined;
    }
  };
}

/**
 * Returns the provider parameter that restricts what the provider may read.
 *
 * @throws ConfigError if the parameter is misspelled, because the provider would then read everything.
 */
function restriction(parameters: ReadonlyMap<string, string>, name: string): string | undefined {
  const wrong = [...parameters.keys()].find(
    (given) => misspelledName(given, [name]) !== undefined || (given !== name && /allow|white|deny/i.test(given)),
  );
  if (wrong !== undefined) throw providerError(`Unknown parameter ${wrong} of a provider; did you mean ${name}?`);
  return parameters.get(name);
}

function envProvider(env: Environment, pattern = '.*'): ConfigProvider {
  let allowed: JavaPattern;
  try {
    allowed = new JavaPattern(pattern);
  } catch (cause) {
    throw providerError(`Invalid allowlist.pattern '${pattern}': ${messageOf(cause)}`);
  }
  return {
    get: (path, key) => {
      if (path !== '') throw providerError(`Path is not supported for EnvVarConfigProvider, invalid value '${path}'`);
      return allowed.test(key) ? env[key] : undefined;
    },
  };
}

/** Returns a provider that looks up keys in a properties file. */
function fileProvider(allowed: (path: string) => string | undefined): ConfigProvider {
  return {
    get: (path, key) => {
      const file = path === '' ? undefined : allowed(path);
      if (file === undefined) return undefined;
      let text: string;
      try {
        text = readNamedFile(file).toString();
      } catch {
        throw providerError(`Could not read properties from file ${path}`);
      }
      return parseProperties(text).get(key);
    },
  };
}

/**
 * Returns a provider whose values are the complete contents of the files in a directory, including any final newline.
 */
function directoryProvider(allowed: (path: string) => string | undefined): ConfigProvider {
  return {
    get: (path, key) => {
      if (path === '' || allowed(path) === undefined || basename(key) !== key) return undefined;
      const file = allowed(join(path, key));
      if (file === undefined || statSync(file, { throwIfNoEntry: false })?.isFile() !== true) return undefined;
      try {
        return readNamedFile(file).toString();
      } catch {
        throw providerError(`Could not read file ${file} for property ${key}`);
      }
    },
  };
}

/**
 * Returns a function that checks a path against `allowed.paths`. That function returns the path to read, or undefined
 * if the path is not allowed. Without `allowed.paths`, every path is allowed.
 *
 * @throws ConfigError
 */
function allowedPaths(text: string | undefined): (path: string) => string | undefined {
  if (text === undefined || text === '') return (path) => path;
  const allowed = text.split(',').map((one) => withoutSlash(normalize(one)));
  for (const path of allowed) {
    if (!isAbsolute(path)) throw providerError(`Path ${path} is not absolute`);
    if (!existsSync(path)) throw providerError(`Path ${path} does not exist`);
  }
  return (path) => allowedPath(normalize(path), allowed);
}

const withoutSlash = (path: string): string => (path.length > 1 && path.endsWith(sep) ? path.slice(0, -1) : path);

const providerError = (text: string): ConfigError => new ConfigError('config.providers', null, text, text);
