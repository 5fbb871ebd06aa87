/**
 * Restricts the files and URLs that a connector configuration may name.
 *
 * Whoever creates a connector is not necessarily the worker's operator. Without this check, a keystore, an assertion
 * file or a token endpoint would let them read the worker's files and send them anywhere (CVE-2025-27817).
 */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ConfigError } from '@skarab/base';
import { allowedPath, type ConfigProviderFactory } from '@skarab/config';
import type { Properties } from '@skarab/connector';
import { parseJaasConfig } from '@skarab/security';
import { isListed } from '../core/listed-addresses.ts';
import { type TaskSettings, taskSettings } from '../worker-settings.ts';

type Allowlist = keyof Pick<TaskSettings, 'allowedPaths' | 'fileDirectories' | 'allowedUrls' | 'allowedOauthUrls'>;

/** A file or address that a connector setting names. `list` is the allowlist that must contain it. */
interface Resource {
  readonly setting: string;
  readonly list: Allowlist;
  readonly value: string;
}

/**
 * Patterns for the names of settings that hold a file or URL. They match with any prefix, such as a converter's, a
 * client's or a mirrored cluster's.
 */
const FILE = /\.(location|file|filename)$|(^|\.)(keytab|ticketCache|sslrootcert|sslcert|sslkey)$/i;
const OAUTH_URL = /(^|\.)sasl\.oauthbearer\.\w+\.endpoint\.url$/;
const AWS_REGION = /^[a-z\d-]*$/;
const HOST = /(^|[._])host(name)?$/i;
const ADDRESS = /(^|[._])(ur[il]s?|endpoint|host(name)?|servers)$/i;

/** Returns the files and addresses that a configuration names. */
export function resourcesIn(config: Properties, isFileConnector: boolean): Resource[] {
  return Object.entries(config).flatMap(([setting, text]) => {
    if (isFileConnector && setting === 'file')
      return text.trim() ? [{ setting, list: 'fileDirectories', value: text.trim() }] : [];
    if (setting === 's3.bucket.name' && !config['store.url']?.trim())
      return [{ setting, list: 'allowedUrls', value: awsUrlOf(text.trim(), config['s3.region']?.trim()) }];
    if (
      setting === 'iceberg.catalog.warehouse' &&
      !config['iceberg.catalog.uri']?.trim() &&
      /^\s*(file:|[./])/.test(text)
    )
      return [{ setting, list: 'allowedPaths', value: text.trim().replace(/^file:(\/\/)?/, '') }];
    const port = HOST.test(setting) ? config[setting.replace(HOST, '$1port')]?.trim() : undefined;
    const whole = port && text.trim() ? `${text.trim()}:${port}` : text;
    return resourcesOf(setting, whole).map(([list, value]) => ({ setting, list, value }));
  });
}

/**
 * Returns the URL that represents an AWS bucket in any region. It returns '' for a malformed region, which could
 * otherwise change the host that the client connects to.
 */
const awsUrlOf = (bucket: string, region = ''): string =>
  AWS_REGION.test(region) ? `https://s3.amazonaws.com/${bucket}` : '';

function resourcesOf(name: string, text: string): [Allowlist, string][] {
  const value = text.trim();
  if (value === '') return [];
  if (name.endsWith('jaas.config')) return jaasOptions(value).flatMap((option) => resourcesOf(...option));
  // Check the path both trimmed and untrimmed, because only some plugins trim it before they open the file.
  if (FILE.test(name)) return isPath(name, value) ? [...new Set([value, text])].map(asFile) : [];
  if (OAUTH_URL.test(name)) return [['allowedOauthUrls', value]];
  if (!ADDRESS.test(name)) return [];

  // A URL of PostgreSQL may have several hosts. It is not a valid URL then, so check it once for each host.
  const [, start, hosts = '', rest] = /^((?:jdbc:)?postgres(?:ql)?:\/\/(?:[^/?#]*@)?)([^/?#]*)(.*)$/s.exec(value) ?? [];
  if (hosts.includes(',')) return hosts.split(',').flatMap((host) => resourcesOfAddress(`${start}${host}${rest}`));

  // A comma may separate addresses, or be part of a single URL, so check both interpretations.
  const addresses = name.endsWith('servers') ? value.split(',') : value.split(/,(?=\s*\w+:\/\/)/);
  return [...new Set([value.includes('://') ? value : addresses[0]!, ...addresses])].flatMap(resourcesOfAddress);
}

function resourcesOfAddress(address: string): [Allowlist, string][] {
  // Use the same lenient URL parser as the connectors (it skips spaces and needs no slashes), so that no file reference
  // is missed.
  const url = URL.parse(address.trim().replace(/^jdbc:/, ''));
  if (url?.protocol === 'file:') return [['allowedPaths', url.host === '' ? fileURLToPath(url) : address]];
  const files = [...(url?.searchParams ?? [])].filter(([name, value]) => /^ssl/.test(name) && FILE.test(name) && value);
  return [['allowedUrls', address.trim()], ...files.map(([, path]) => asFile(path))];
}

const asFile = (path: string): [Allowlist, string] => ['allowedPaths', path.replace(/^FILE:/, '')];

/**
 * Whether a setting whose name suggests a file really holds a path. MirrorMaker's `offset-syncs.topic.location` names a
 * cluster, and some boolean settings end in `file`.
 */
const isPath = (name: string, value: string): boolean =>
  !name.endsWith('.topic.location') && !/^(true|false)$/i.test(value);

/**
 * Returns the options of a JAAS configuration, or an empty list if it cannot be parsed. That is safe, because the
 * client rejects such a configuration before it reads any file.
 */
function jaasOptions(text: string): [string, string][] {
  try {
    return [...parseJaasConfig(text).options];
  } catch {
    return [];
  }
}

function isAllowed({ list, value }: Resource, settings: TaskSettings): boolean {
  const entries = settings[list];
  if (list === 'allowedPaths' || list === 'fileDirectories') return allowedPath(value, entries) !== undefined;
  if (list === 'allowedOauthUrls') return entries.includes(value) || entries.includes('*');
  return entries.length === 0 || entries.includes('*') || isListed(value, entries);
}

/**
 * Builds the error for a file or address that is not allowed. The message omits the value, because the value may
 * contain a secret that came from a placeholder.
 */
function notAllowedError({ setting, list }: Pick<Resource, 'setting' | 'list'>): ConfigError {
  const what = list.endsWith('Urls') ? 'an address' : 'a file';
  const text = `${setting} names ${what} that is not allowed. Add it to ${taskSettings[list].kafkaName} of the worker.`;
  return new ConfigError(setting, null, text, text);
}

/** @throws ConfigError for the first setting that names a file or an address that the worker does not allow. */
export function checkAllowlist(config: Properties, isFileConnector: boolean, settings: TaskSettings): void {
  const rejected = resourcesIn(config, isFileConnector).find((resource) => !isAllowed(resource, settings));
  if (rejected !== undefined) throw notAllowedError(rejected);
  checkAwsCredentials(config, settings);
}

/** @throws ConfigError if the worker does not allow an address, or does not trust it with its own credentials. */
export function checkUrl(settings: TaskSettings, setting: string, url: string, getsWorkerCredentials = false): void {
  const resource = { setting, list: 'allowedUrls', value: url } as const;
  if (!isAllowed(resource, settings)) throw notAllowedError(resource);
  if (!getsWorkerCredentials || isListed(url, settings.allowedUrls)) return;
  const text = `${setting} names a server that must not get the worker's AWS credentials. Add it to ${taskSettings.allowedUrls.kafkaName} of the worker.`;
  throw new ConfigError(setting, null, text, text);
}

/**
 * Checks that an S3 sink without its own access key connects to an allowlisted store. Such a sink signs its requests
 * with the worker's AWS credentials, and sends the worker's session token to the store.
 */
function checkAwsCredentials(config: Properties, settings: TaskSettings): void {
  if (config['s3.bucket.name'] === undefined || config['aws.access.key.id']?.trim()) return;
  for (const setting of ['s3.proxy.url', 's3.credentials.provider.sts.endpoint']) {
    const address = config[setting]?.trim();
    if (address) checkUrl(settings, setting, address, true);
  }

  const storeUrl = config['store.url']?.trim();
  const url = storeUrl || awsUrlOf(config['s3.bucket.name'].trim(), config['s3.region']?.trim());
  if (url !== '' && isListed(url, settings.allowedUrls)) return;

  const [setting, entry] = storeUrl ? ['store.url', 'store.url'] : ['s3.bucket.name', awsUrlOf('BUCKET')];
  const text =
    `${setting} names a store that must not get the worker's AWS credentials. Set aws.access.key.id and ` +
    `aws.secret.access.key, or add ${entry} to ${taskSettings.allowedUrls.kafkaName} of the worker.`;
  throw new ConfigError(setting, null, text, text);
}

/**
 * Restricts config providers that have no allowlist of their own:
 *
 * - File providers may read only the files that connectors may name.
 * - The environment provider may read nothing.
 *
 * For any other file or variable, `get` throws a ConfigError, whether or not the file or variable exists.
 */
export function confinedProviders(providers: ConfigProviderFactory, settings: TaskSettings): ConfigProviderFactory {
  return (className, parameters) => {
    const provider = providers(className, parameters);
    const kind = /\.(File|Directory|EnvVar)ConfigProvider$/.exec(className)?.[1];
    if (provider === undefined || kind === undefined) return provider;
    if (kind === 'EnvVar') return parameters.has('allowlist.pattern') ? provider : { get: rejectVariable };
    if (parameters.get('allowed.paths')) return provider;

    const get = (path: string, key: string): string | undefined => {
      // Check the path that the directory provider will open: it normalizes the path before following symbolic links.
      const file = kind === 'Directory' ? join(path, key) : path;
      if (allowedPath(file, settings.allowedPaths) !== undefined) return provider.get(path, key);
      throw notAllowedError({ setting: `The placeholder for ${file}`, list: 'allowedPaths' });
    };
    return { get };
  };
}

/** Rejects access to an environment variable, because the environment often holds the worker's own credentials. */
function rejectVariable(_path: string, name: string): never {
  const setting = 'config.providers.NAME.param.allowlist.pattern';
  const text = `Connectors may not read the environment variable ${name}. Allow it with ${setting} of the worker.`;
  throw new ConfigError(setting, null, text, text);
}

/**
 * Resolves the symbolic links in a path, and checks the result again, because the links may have changed since the
 * configuration was checked.
 *
 * @throws ConfigError if the worker does not allow the path.
 */
export function resolveFile(path: string, isFileConnector: boolean, settings: TaskSettings): string {
  const list = isFileConnector ? 'fileDirectories' : 'allowedPaths';
  const resolved = allowedPath(path, settings[list]);
  if (resolved === undefined) throw notAllowedError({ setting: 'file', list });
  return resolved;
}
