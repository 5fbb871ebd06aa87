/** Reads all the store's settings, and checks that they are consistent with each other. */
import { ConfigError, memoryShare } from '@skarab/base';
import { misspelledName } from '@skarab/config';
import { readSettings, type Setting, type SettingsOf, withFullName } from '@skarab/config/settings';
import { azureSettings, directorySettings, gcsSettings, s3Settings } from './provider-settings.ts';
import {
  BACKEND_CLASSES,
  cacheSettings,
  DISK_CACHE_CLASS,
  layoutSettings,
  transformSettings,
} from './store-settings.ts';
import { withUrlExpanded } from './store-url.ts';

type Properties = ReadonlyMap<string, string>;

export type Provider =
  | ({ readonly kind: 's3' } & SettingsOf<typeof s3Settings>)
  | ({ readonly kind: 'gs' } & SettingsOf<typeof gcsSettings>)
  | ({ readonly kind: 'azure' } & SettingsOf<typeof azureSettings>)
  | ({ readonly kind: 'file' } & SettingsOf<typeof directorySettings>);

export interface KeyPairFiles {
  readonly id: string;
  readonly publicFile: string;
  readonly privateFile: string;
}

/** Sizes are in bytes. An unlimited retention time is Infinity. */
export interface CacheLimits {
  readonly memorySize: number;
  readonly disk: { readonly directory: string; readonly size: number } | undefined;
  readonly chunkRetentionMs: number;
  readonly prefetchSize: number;
  readonly maxDownloads: number;
  readonly indexCacheSize: number;
  readonly indexRetentionMs: number;
  readonly manifestCacheLength: number;
  readonly manifestRetentionMs: number;
}

/** Contains secrets, so it must not be logged. */
export interface StoreSettings extends SettingsOf<typeof layoutSettings>, SettingsOf<typeof transformSettings> {
  readonly provider: Provider;
  readonly keyPairs: readonly KeyPairFiles[];
  readonly caches: CacheLimits;
  /** The prefix of the property names, such as `rsm.config.`. */
  readonly namePrefix: string;
  /** One warning for each property that is unknown or has no effect. Warnings never contain values. */
  readonly notes: readonly string[];
}

const PROVIDER_TABLES = { s3: s3Settings, gs: gcsSettings, azure: azureSettings, file: directorySettings };

/** The settings of Aiven's plugin that have no effect in Skarab, each with the reason. */
const NEEDLESS: readonly (readonly [RegExp, string])[] = [
  [/^fetch\.(chunk|indexes|manifest)\.cache\.thread\.pool\.size$/, 'downloads use no threads; see fetch.parallelism'],
  [/^fetch\.(chunk|indexes|manifest)\.cache\.get\.timeout\.ms$/, 'no thread waits for a cache; see request.timeout.ms'],
  [/^(storage\.)?metrics\.(num\.samples|recording\.level|sample\.window\.ms)$/, 'the metrics are counters'],
  [/^storage\.(aws\.checksum\.check|s3\.legacy\.md5\.plugin)\.enabled$/, 'every upload has an MD5 checksum'],
  [/^storage\.overwrite\.enabled$/, 'every copy of a segment has keys of its own'],
];

/**
 * Reads the properties that begin with `namePrefix`, such as `rsm.config.`.
 *
 * @throws ConfigError if a setting is missing or invalid.
 */
export function parseStoreSettings(properties: Properties, namePrefix = ''): StoreSettings {
  const found = [...properties].filter(([name]) => name.startsWith(namePrefix));
  try {
    return read(new Map(found.map(([name, text]) => [name.slice(namePrefix.length), text])), namePrefix);
  } catch (error) {
    throw withFullName(namePrefix, error);
  }
}

function read(given: Properties, namePrefix: string): StoreSettings {
  const properties = withUrlExpanded(given);
  const layout = readSettings(layoutSettings, properties);
  const transforms = readSettings(transformSettings, properties);
  const kinds = Object.keys(BACKEND_CLASSES) as Provider['kind'][];
  const kind = kinds.find((candidate) => BACKEND_CLASSES[candidate] === layout.backendClass);
  if (kind === undefined) throw missing('url', 'to name the store, such as s3://BUCKET/PREFIX or file:///DIRECTORY');

  const proxy = [...properties.keys()].find((name) => name.startsWith('storage.proxy.'));
  if (proxy !== undefined) throw new ConfigError(proxy, '[hidden]', 'SOCKS proxies are not supported');
  const provider = { kind, ...readSettings(PROVIDER_TABLES[kind], properties) } as Provider;
  checkProvider(provider);

  const keyPairs = keyPairsOf(transforms, properties);
  const known = [layoutSettings, transformSettings, cacheSettings, PROVIDER_TABLES[kind]]
    .flatMap((table): Setting<unknown>[] => Object.values(table))
    .map(({ kafkaName }) => kafkaName)
    .concat(keyPairs.flatMap(({ id }) => [keyFileSetting(id, 'public'), keyFileSetting(id, 'private')]));
  const notes = [...properties.keys()]
    .filter((name) => !known.includes(name))
    .map((name) => noteOn(name, known, namePrefix));
  return { ...layout, ...transforms, provider, keyPairs, caches: cacheLimitsOf(properties), namePrefix, notes };
}

export const keyFileSetting = (id: string, half: 'public' | 'private'): string =>
  `encryption.key.pairs.${id}.${half}.key.file`;

function missing(name: string, purpose: string): ConfigError {
  return new ConfigError(name, null, '', `The setting ${name} of tiered storage is required ${purpose}`);
}

function noteOn(name: string, known: readonly string[], prefix: string): string {
  const reason = NEEDLESS.find(([pattern]) => pattern.test(name))?.[1];
  if (reason !== undefined) return `The setting ${prefix}${name} of tiered storage is needless, because ${reason}`;
  const meant = misspelledName(name, known);
  // A misspelled `encryption.enabled` is an error and not just a warning, because records would otherwise be stored
  // unencrypted.
  if (meant === transformSettings.encrypts.kafkaName)
    throw new ConfigError(
      name,
      null,
      '',
      `The setting ${name} of tiered storage is unknown; did you mean ${prefix}${meant}?`,
    );
  return `The setting ${prefix}${name} of tiered storage is unknown to this kind of store${meant === undefined ? '' : `; did you mean ${prefix}${meant}?`}`;
}

function checkProvider(provider: Provider): void {
  const need = ({ kafkaName }: Setting<unknown>, value: unknown, purpose = 'for this kind of store'): void => {
    if (value === undefined) throw missing(kafkaName, purpose);
  };

  const exclude = ({ kafkaName }: Setting<unknown>, value: unknown, others: unknown): void => {
    if (value !== undefined && others !== undefined)
      throw new ConfigError(kafkaName, '[hidden]', 'other credentials are set too; keep only one kind');
  };

  if (provider.kind === 'file') need(directorySettings.root, provider.root);
  else if (provider.kind === 'gs') {
    need(gcsSettings.bucket, provider.bucket);
    exclude(gcsSettings.credentialsJson, provider.credentialsJson, provider.credentialsPath);
  } else if (provider.kind === 's3') {
    const { bucket, accessKeyId, secretAccessKey, sessionToken, credentialsFile } = provider;
    need(s3Settings.bucket, bucket);
    if (accessKeyId !== undefined) need(s3Settings.secretAccessKey, secretAccessKey, 'with the ID of an access key');
    if ((secretAccessKey ?? sessionToken) !== undefined)
      need(s3Settings.accessKeyId, accessKeyId, 'with a secret or a token');
    exclude(s3Settings.credentialsFile, credentialsFile, accessKeyId);
  } else {
    const { container, account, accountKey, sasToken, connectionString, endpoint } = provider;
    need(azureSettings.container, container);
    need(azureSettings.account, account ?? connectionString ?? (accountKey === undefined ? endpoint : undefined));
    exclude(azureSettings.connectionString, connectionString, account ?? accountKey ?? sasToken ?? endpoint);
    exclude(azureSettings.sasToken, sasToken, accountKey);
  }
}

function keyPairsOf(
  { encrypts, keyPairId, keyPairIds }: SettingsOf<typeof transformSettings>,
  properties: Properties,
): KeyPairFiles[] {
  if (encrypts && keyPairId === undefined) throw missing('encryption.key.pair.id', 'for encryption');
  if (encrypts && !keyPairIds.includes(keyPairId!))
    throw new ConfigError('encryption.key.pair.id', keyPairId!, 'must be one of encryption.key.pairs');
  const fileOf = (name: string): string => {
    const file = properties.get(name);
    if (file === undefined) throw missing(name, 'for this key pair');
    return file;
  };
  return keyPairIds.map((id) => ({
    id,
    publicFile: fileOf(keyFileSetting(id, 'public')),
    privateFile: fileOf(keyFileSetting(id, 'private')),
  }));
}

function cacheLimitsOf(properties: Properties): CacheLimits {
  const settings = readSettings(cacheSettings, properties);
  const { cacheClass, cachePath, cacheSize = -1 } = settings;
  if (cacheClass === DISK_CACHE_CLASS && cachePath === undefined)
    throw missing('fetch.chunk.cache.path', 'for a cache on disk');

  const sizeOf = (name: 'memorySize' | 'indexCacheSize' | 'manifestCacheLength'): number =>
    settings[name] < 0 ? cacheSettings[name].fallback : settings[name];
  const isMemorySet = properties.has('fetch.chunk.cache.memory.size');
  const memorySize = isMemorySet ? sizeOf('memorySize') : memoryShare(1 / 8, sizeOf('memorySize'));
  const timeOf = (ms: number): number => (ms < 0 ? Number.POSITIVE_INFINITY : ms);
  const hasDisk = cachePath !== undefined && (cacheClass ?? DISK_CACHE_CLASS) === DISK_CACHE_CLASS;

  return {
    memorySize: hasDisk || cacheSize < 0 ? memorySize : cacheSize,
    disk: hasDisk ? { directory: cachePath, size: cacheSize < 0 ? 2 ** 30 : cacheSize } : undefined,
    chunkRetentionMs: timeOf(settings.cacheRetentionMs),
    prefetchSize: settings.prefetchSize ?? Number.POSITIVE_INFINITY,
    maxDownloads: settings.maxDownloads,
    indexCacheSize: sizeOf('indexCacheSize'),
    indexRetentionMs: timeOf(settings.indexRetentionMs),
    manifestCacheLength: sizeOf('manifestCacheLength'),
    manifestRetentionMs: timeOf(settings.manifestRetentionMs),
  };
}
