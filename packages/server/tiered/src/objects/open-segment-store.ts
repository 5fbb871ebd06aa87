/** Segments in an object store, with the layout of Aiven's plugin for tiered storage. */
import { Buffer } from 'node:buffer';
import { type Clock, type Logger, nextTurn, type Random, randomUuid } from '@skarab/base';
import { withFullName } from '@skarab/config/settings';
import { inspectSegment } from '@skarab/log';
import { checkStore, type ObjectStore } from '@skarab/object-store';
import type { Storage } from '@skarab/storage';
import { scanWindow } from '../core/batch-window.ts';
import { Bucket } from './bucket.ts';
import { KeyRing } from './format/encryption.ts';
import { buildObjectKeys, directoryOf, MANIFEST_SUFFIX, segmentOfKey } from './format/object-keys.ts';
import { openObjectStore } from './open-object-store.ts';
import { SegmentMetadataCache } from './segment-metadata-cache.ts';
import { SegmentReader } from './segment-reader.ts';
import {
  newStats,
  type SegmentObject,
  type SegmentStore,
  type StoredSegment,
  type StoreStats,
} from './segment-store.ts';
import { SegmentWriter } from './segment-writer.ts';
import type { StoreSettings } from './settings/read-properties.ts';

export { parseStoreSettings, type StoreSettings } from './settings/read-properties.ts';

const PROBE = 'skarab-check-';

export interface SegmentStoreContext {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** The storage for the disk cache. */
  readonly storage: Storage;
  /** Replaces the configured store. */
  readonly objectStore?: ObjectStore | undefined;
  /** Default: the keys are read from the configured files. */
  readonly keyRing?: KeyRing;
  /** The counters to update. Default: new ones. */
  readonly stats?: StoreStats;
}

/**
 * Opens the segment store, and logs the warnings in `settings.notes`. Does not contact the store.
 *
 * @throws ConfigError for a key file or a cache directory that cannot be used.
 * @example
 * const store = await openSegmentStore(parseStoreSettings(new Map([['url', 's3://bucket/prefix']])), context);
 * await store.check(signal);
 */
export async function openSegmentStore(settings: StoreSettings, context: SegmentStoreContext): Promise<SegmentStore> {
  return open(settings, context).catch((error: unknown) => Promise.reject(withFullName(settings.namePrefix, error)));
}

async function open(settings: StoreSettings, context: SegmentStoreContext): Promise<SegmentStore> {
  const { clock, random, logger } = context;
  const { prefix } = settings;
  for (const note of settings.notes) logger.warn({}, note);

  const stats = context.stats ?? newStats();
  const keyRing = context.keyRing ?? (await KeyRing.read(settings.keyPairs));
  const objects = context.objectStore ?? (await openObjectStore(settings, clock, logger));
  const bucket = new Bucket(objects, stats);
  const metadataCache = new SegmentMetadataCache(settings, bucket, keyRing, clock, stats);
  const reader = new SegmentReader(settings.caches, bucket, metadataCache, { ...context, stats });
  const writer = new SegmentWriter(settings, bucket, keyRing, clock);
  const masked = <Result>(call: Promise<Result>): Promise<Result> =>
    settings.masksPrefix && prefix !== '' ? withoutPrefix(call, prefix) : call;
  const keysOf = (segment: StoredSegment): string[] => Object.values(buildObjectKeys(segment, prefix));

  const forget = (segment: StoredSegment): void => {
    metadataCache.forget(segment);
    reader.forget(segment);
  };

  return {
    stats,
    timeoutMs: settings.timeoutMs,
    unverifiedStartTimeoutMs: settings.unverifiedStartTimeoutMs ?? Number.POSITIVE_INFINITY,
    keysOf,
    forget,
    limitIndexCache: (size) => metadataCache.resizeIndexCache(Math.min(size, settings.caches.indexCacheSize)),
    inspect: (log, startOffset, signal) =>
      inspectSegment(log, startOffset, () => nextTurn(clock).then(() => signal.throwIfAborted())),
    copy: (segment, files, options) => masked(writer.copy(segment, files, options)),
    index: (segment, kind) => masked(metadataCache.index(segment, kind)),
    read: (segment, position, target, following) => masked(reader.read(segment, position, target, following)),
    async scan(segment, cursor, wanted, target, following) {
      // Take the buffer over as a store in a thread does, so that every test notices a caller that still uses it.
      const { buffer, byteOffset, length } = target;
      const bytes = Buffer.from((buffer as ArrayBuffer).transfer(), byteOffset, length);
      await masked(reader.read(segment, cursor.position, bytes, following));
      return scanWindow(bytes, cursor, wanted);
    },
    check: (signal, name = randomUuid(random.bytes)) => masked(checkStore(objects, prefix + PROBE + name, signal)),
    summaryOf: (segment) => masked(metadataCache.summaryOf(segment)),
    sizesOf: (segment) => masked(metadataCache.sizesOf(segment)),
    has: async (key, signal) => (await masked(objects.describe(key, signal))) !== undefined,
    async confirm(segment, signal) {
      const keys = keysOf(segment);
      const sizes = await masked(metadataCache.sizesOf(segment));
      for (const [index, size] of sizes.entries()) await masked(bucket.requireSize(keys[index]!, size, signal));
    },
    async delete(segment, signal) {
      // Drop only the segment's cached metadata. Its cached pages are left to expire, because retention may delete
      // thousands of segments at once.
      metadataCache.forget(segment);
      for (const key of keysOf(segment).reverse()) await masked(bucket.delete(key, signal));
    },
    async *list(signal, partition): AsyncGenerator<SegmentObject> {
      for await (const object of objects.list(prefix + (partition ? directoryOf(partition) : ''), signal)) {
        const { key } = object;
        if (key.startsWith(prefix + PROBE)) continue;
        yield { ...object, segment: segmentOfKey(key, prefix), isManifest: key.endsWith(MANIFEST_SUFFIX) };
      }
    },
    async close() {
      bucket.close();
      metadataCache.clear();
      await reader.close();
    },
  };
}

function withoutPrefix<Result>(call: Promise<Result>, prefix: string): Promise<Result> {
  return call.catch((error: Error) => {
    const mask = (text: string): string => text.replaceAll(` ${prefix}`, ' <prefix>/');
    error.message = mask(error.message);
    error.stack = mask(error.stack ?? '');
    throw error;
  });
}
