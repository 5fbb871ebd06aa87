/** The settings that all stores have. Source: io.aiven.kafka.tieredstorage.config. */
import { checkedText, choice, flag, integer, list, optionalChoice, type Setting, text } from '@skarab/config/settings';

const PLUGIN = 'io.aiven.kafka.tieredstorage';

export const BACKEND_CLASSES = {
  s3: `${PLUGIN}.storage.s3.S3Storage`,
  gs: `${PLUGIN}.storage.gcs.GcsStorage`,
  azure: `${PLUGIN}.storage.azure.AzureBlobStorage`,
  file: `${PLUGIN}.storage.filesystem.FileSystemStorage`,
} as const;

export const DISK_CACHE_CLASS = `${PLUGIN}.fetch.cache.DiskChunkCache`;

const CUSTOM_FIELDS = ['REMOTE_SIZE', 'OBJECT_PREFIX', 'OBJECT_KEY'];

const limit = <Fallback extends number | undefined>(
  name: string,
  fallback: Fallback,
): Setting<number | Extract<Fallback, undefined>> => ({
  ...integer(name, fallback, -1, 2 ** 63),
  values: 'an integer of at least -1',
  exactValues: 'an integer of at least -1',
});

/** Place and format. Either `url` or `storage.backend.class` is required. */
export const layoutSettings = {
  /**
   * The store and the prefix in one setting: `s3://BUCKET/PREFIX`, `gs://BUCKET/PREFIX`, `azure://CONTAINER/PREFIX` or
   * `file:///DIRECTORY`. It takes the query parameters `region` (S3), `account` (Azure) and `endpoint`. Aiven's plugin
   * does not have this setting.
   */
  url: text('url', undefined),
  /** The kind of store, by the name of the plugin's class. */
  backendClass: optionalChoice('storage.backend.class', Object.values(BACKEND_CLASSES)),
  /** The prefix of all object keys. No slash is appended to it. */
  prefix: text('key.prefix', ''),
  /** Whether errors and logs show `<prefix>/` in place of the prefix. */
  masksPrefix: flag('key.prefix.mask', false),
  /** How many bytes of a new segment are compressed and encrypted together, and later downloaded with one request. */
  chunkSize: integer('chunk.size', 4 << 20, 1, 2 ** 30 - 1),
  /** The format of the objects. The plugin's `iceberg` is not supported. */
  format: choice('segment.format', 'kafka', ['kafka']),
  /**
   * The fields to store in the custom metadata of a new segment. The choices are its size in the store, its key prefix
   * and its object key. If the prefix is stored, the segment stays readable after `key.prefix` has changed.
   */
  customFields: {
    ...list('custom.metadata.fields.include', []),
    values: `a list of ${CUSTOM_FIELDS.join(', ')}`,
    accepts: (value: unknown): boolean => Array.isArray(value) && value.every((field) => CUSTOM_FIELDS.includes(field)),
  },
  /** How many bytes this node may upload in a second. */
  uploadBytesPerSecond: integer('upload.rate.limit.bytes.per.second', undefined, 1 << 20, 1e9),
  /**
   * How many segments this node uploads at a time. Each needs the memory of one part. Aiven's plugin does not have this
   * setting.
   */
  maxUploads: integer('upload.parallelism', 3, 1),
  /**
   * The timeout of a request. One second is added for each 100 kB that the request sends. Aiven's plugin does not have
   * this setting.
   */
  timeoutMs: integer('request.timeout.ms', 30_000, 1),
  /**
   * After a start, a partition's only replica checks in the store that its log is not from an old backup. This setting
   * limits how long the replica waits if the store is unavailable. After this time it goes online unchecked, so a
   * restored log could reuse offsets. By default, it waits until the store responds. Aiven's plugin does not have this
   * setting.
   */
  unverifiedStartTimeoutMs: integer('unverified.start.timeout.ms', undefined, 0),
};

/** Compression and encryption. They apply to new segments; each manifest says how its segment is read. */
export const transformSettings = {
  /** Whether chunks are compressed with zstd. */
  compresses: flag('compression.enabled', false),
  /** Whether a segment is left uncompressed if its first batch is compressed already. */
  hasHeuristic: flag('compression.heuristic.enabled', false),
  /** Whether chunks and indexes are encrypted with AES-256-GCM. */
  encrypts: flag('encryption.enabled', false),
  /** The RSA key pair that encrypts the keys of new segments. */
  keyPairId: checkedText('encryption.key.pair.id', 'a name without a colon', (id) => /^[^:]+$/.test(id)),
  /**
   * The IDs of all key pairs. Each needs two PEM files: `encryption.key.pairs.ID.public.key.file` and
   * `encryption.key.pairs.ID.private.key.file`.
   */
  keyPairIds: list('encryption.key.pairs', []),
};

/** Reading and caches. Every cache has a limit, so a size of -1 means the default. A time of -1 means unlimited. */
export const cacheSettings = {
  /** Whether chunks are also cached on disk. They are always cached in memory. */
  cacheClass: optionalChoice('fetch.chunk.cache.class', [`${PLUGIN}.fetch.cache.MemoryChunkCache`, DISK_CACHE_CLASS]),
  /**
   * The directory of the disk cache. If `fetch.chunk.cache.class` is not set, setting this directory enables the disk
   * cache.
   */
  cachePath: text('fetch.chunk.cache.path', undefined),
  /**
   * The size of the chunk cache in bytes. If the disk cache is enabled, this is its size (default: 1 GiB). Otherwise it
   * is the size of the memory cache.
   */
  cacheSize: limit('fetch.chunk.cache.size', undefined),
  /**
   * The size in bytes of the cache in memory, unless `fetch.chunk.cache.size` sets it. It includes downloads in flight.
   * The default is at most an eighth of the container's memory. Aiven's plugin does not have this setting.
   */
  memorySize: limit('fetch.chunk.cache.memory.size', 64 << 20),
  /**
   * The maximum number of bytes that are prefetched for one reader. Prefetching for all readers together never uses
   * more than 70% of the memory cache. Default: 70% of the memory cache.
   */
  prefetchSize: integer('fetch.chunk.cache.prefetch.max.size', undefined),
  /**
   * How long an unused chunk stays in the disk cache. The memory cache is freed when nothing has been read for this
   * long, or for 30 seconds if that is shorter.
   */
  cacheRetentionMs: limit('fetch.chunk.cache.retention.ms', 600_000),
  /** How many downloads of chunks may be in flight. Aiven's plugin does not have this setting. */
  maxDownloads: integer('fetch.parallelism', 32, 1, 200),
  /** The size in bytes of the index cache. */
  indexCacheSize: limit('fetch.indexes.cache.size', 10 << 20),
  /** How long an unused index stays in its cache. */
  indexRetentionMs: limit('fetch.indexes.cache.retention.ms', 600_000),
  /** How many manifests are cached. Their total size is also limited, to 8 KiB multiplied by this number. */
  manifestCacheLength: limit('fetch.manifest.cache.size', 1000),
  /** How long an unused manifest stays in its cache. */
  manifestRetentionMs: limit('fetch.manifest.cache.retention.ms', 3_600_000),
};
