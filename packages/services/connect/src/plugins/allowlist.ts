/**
 * The files and URLs that the configuration of a connector may name.
 *
 * The author of a connector is not the operator of the worker. Without this check, a key store, an assertion file or a
 * token endpoint would let him read the worker's files and send them anywhere (CVE-2025-27817).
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

/** A file or an address that a setting names, and the list that must have it. */
interface Resource {
  readonly setting: string;
  readonly list: Allowlist;
  readonly value: string;
}

/** These also match with any prefix, such as that of a converter, a client or a mirrored cluster. */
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
    const port = HOST.test(setting) ? config[setting.replace(HOST, '$1port')]?.trim() : undefined;
    const whole = port && text.trim() ? `${text.trim()}:${port}` : text;
    return resourcesOf(setting, whole).map(([list, value]) => ({ setting, list, value }));
  });
}

/** One URL stands for a bucket in any region. A region becomes a part of the host name, so a malformed one has no URL. */
const awsUrlOf = (bucket: string, region = ''): string =>
  AWS_REGION.test(region) ? `https://s3.amazonaws.com/${bucket}` : '';

function resourcesOf(name: string, text: string): [Allowlist, string][] {
  const value = text.trim();
  if (value === '') return [];
  if (name.endsWith('jaas.config')) return loginOptionsOf(value).flatMap((option) => resourcesOf(...option));
  // Some readers trim a path and others do not, so both spellings must be allowed.
  if (FILE.test(name)) return isPath(name, value) ? [...new Set([value, text])].map(asFile) : [];
  if (OAUTH_URL.test(name)) return [['allowedOauthUrls', value]];
  if (!ADDRESS.test(name)) return [];

  // A comma separates the addresses of a list, but may also be a part of one URL.
  const addresses = name.endsWith('servers') ? value.split(',') : value.split(/,(?=\s*\w+:\/\/)/);
  return [...new Set([value.includes('://') ? value : addresses[0]!, ...addresses])].flatMap(resourcesOfAddress);
}

function resourcesOfAddress(address: string): [Allowlist, string][] {
  // Files are looked for with the lenient parser that the connectors use, which skips spaces and needs no slashes.
  const url = URL.parse(address.trim().replace(/^jdbc:/, ''));
  if (url?.protocol === 'file:') return [['allowedPaths', url.host === '' ? fileURLToPath(url) : address]];
  const files = [...(url?.searchParams ?? [])].filter(([name, value]) => /^ssl/.test(name) && FILE.test(name) && value);
  return [['allowedUrls', address.trim()], ...files.map(([, path]) => asFile(path))];
}

const asFile = (path: string): [Allowlist, string] => ['allowedPaths', path.replace(/^FILE:/, '')];

/** MirrorMaker has a `location` that names a cluster, and other plugins have switches whose names end in `file`. */
const isPath = (name: string, value: string): boolean =>
  !name.endsWith('.topic.location') && !/^(true|false)$/i.test(value);

/** A client refuses a configuration that cannot be parsed, before it reads anything. */
function loginOptionsOf(text: string): [string, string][] {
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

/** The value is not quoted, because a placeholder may have filled it with a secret. */
function refusalOf({ setting, list }: Pick<Resource, 'setting' | 'list'>): ConfigError {
  const what = list.endsWith('Urls') ? 'an address' : 'a file';
  const text = `${setting} names ${what} that is not allowed. Add it to ${taskSettings[list].kafkaName} of the worker.`;
  return new ConfigError(setting, null, text, text);
}

/** @throws ConfigError for the first setting that names a file or an address that the worker does not allow. */
export function checkAllowlist(config: Properties, isFileConnector: boolean, settings: TaskSettings): void {
  const refused = resourcesIn(config, isFileConnector).find((resource) => !isAllowed(resource, settings));
  if (refused !== undefined) throw refusalOf(refused);
  checkAwsCredentials(config, settings);
}

/** Without a key of its own, the S3 sink signs with the worker's credentials, and sends their session token. */
function checkAwsCredentials(config: Properties, { allowedUrls }: TaskSettings): void {
  if (config['s3.bucket.name'] === undefined || config['aws.access.key.id']?.trim()) return;
  const storeUrl = config['store.url']?.trim();
  const url = storeUrl || awsUrlOf(config['s3.bucket.name'].trim(), config['s3.region']?.trim());
  if (url !== '' && isListed(url, allowedUrls)) return;

  const [setting, entry] = storeUrl ? ['store.url', 'store.url'] : ['s3.bucket.name', awsUrlOf('BUCKET')];
  const text =
    `${setting} names a store that must not get the worker's AWS credentials. Set aws.access.key.id and ` +
    `aws.secret.access.key, or add ${entry} to ${taskSettings.allowedUrls.kafkaName} of the worker.`;
  throw new ConfigError(setting, null, text, text);
}

/**
 * Confines the providers that have no allowlist of their own. File providers read only the files that connectors may
 * name, and the environment provider reads nothing. Their `get` throws a ConfigError for anything else, whether it exists
 * or not.
 */
export function confinedProviders(providers: ConfigProviderFactory, settings: TaskSettings): ConfigProviderFactory {
  return (className, parameters) => {
    const provider = providers(className, parameters);
    const kind = /\.(File|Directory|EnvVar)ConfigProvider$/.exec(className)?.[1];
    if (provider === undefined || kind === undefined) return provider;
    if (kind === 'EnvVar') return parameters.has('allowlist.pattern') ? provider : { get: rejectVariable };
    if (parameters.get('allowed.paths')) return provider;

    const get = (path: string, key: string): string | undefined => {
      // The directory provider normalizes its path before it follows links.
      const file = kind === 'Directory' ? join(path, key) : path;
      if (allowedPath(file, settings.allowedPaths) !== undefined) return provider.get(path, key);
      throw refusalOf({ setting: `The placeholder for ${file}`, list: 'allowedPaths' });
    };
    return { get };
  };
}

/** The environment often has the worker's own credentials. */
function rejectVariable(_path: string, name: string): never {
  const setting = 'config.providers.NAME.param.allowlist.pattern';
  const text = `Connectors may not read the environment variable ${name}. Allow it with ${setting} of the worker.`;
  throw new ConfigError(setting, null, text, text);
}

/**
 * Returns a path without its symbolic links, which may have changed since the configuration was checked.
 *
 * @throws ConfigError if the worker does not allow it.
 */
export function resolveFile(path: string, isFileConnector: boolean, settings: TaskSettings): string {
  const list = isFileConnector ? 'fileDirectories' : 'allowedPaths';
  const resolved = allowedPath(path, settings[list]);
  if (resolved === undefined) throw refusalOf({ setting: 'file', list });
  return resolved;
}
