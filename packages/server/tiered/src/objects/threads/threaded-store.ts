/**
 * A segment store that runs in worker threads, so that checksums, encryption, the SDK, HTTP and TLS do not delay the
 * requests of clients.
 *
 * - `tier-store` has the caches. It serves remote reads and all small requests.
 * - `tier-upload` validates and uploads segments. No client waits for it, so it has a lower scheduling priority. It
 *   runs only while there is something to upload.
 *
 * No records are copied between threads. An upload reads the segment's file itself, and a read's buffer is transferred
 * to the thread and back.
 */
import type { ByteSource, Clock, Logger } from '@skarab/base';
import { withFullName } from '@skarab/config/settings';
import { transferring } from '@skarab/threads/calls';
import { KeyRing } from '../format/encryption.ts';
import { buildObjectKeys } from '../format/object-keys.ts';
import { MAX_SEGMENTS_AHEAD } from '../segment-reader.ts';
import type { SegmentStore, StoredSegment } from '../segment-store.ts';
import type { StoreSettings } from '../settings/read-properties.ts';
import { newStatsMemory, sumOfStats } from './shared-stats.ts';
import type { OpenLog } from './store-contract.ts';
import { StoreWorker } from './store-worker.ts';

const UPLOADER_IDLE_MS = 60_000;

/**
 * Like `openSegmentStore`. The threads use the system's clock and file system.
 *
 * @throws ConfigError for a key file or a cache directory that cannot be used.
 */
export async function openThreadedStore(
  settings: StoreSettings,
  { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
): Promise<SegmentStore> {
  // The keys are read once, so that both threads have the same ones even if the files change.
  const { pairs: keyPairs } = await KeyRing.read(settings.keyPairs).catch((error: unknown) =>
    Promise.reject(withFullName(settings.namePrefix, error)),
  );
  for (const note of settings.notes) logger.warn({}, note);

  const { caches } = settings;
  let indexCacheLimit = Number.POSITIVE_INFINITY;
  const memories = [newStatsMemory(), newStatsMemory()] as const;
  const setupOf = (stats: SharedArrayBuffer, isBackground: boolean) => () => {
    const own = { ...settings, notes: [], caches: isBackground ? { ...caches, disk: undefined } : caches };
    return { settings: own, keyPairs, indexCacheLimit, stats, isBackground };
  };
  const main = new StoreWorker({ name: 'tier-store', setup: setupOf(memories[0], false), clock, logger });
  // A directory needs no second thread, because Node's thread pool does its work. Two stores would also occupy that
  // whole pool while a network file system hangs.
  const uploader =
    settings.provider.kind === 'file'
      ? main
      : new StoreWorker({
          name: 'tier-upload',
          setup: setupOf(memories[1], true),
          idleMs: UPLOADER_IDLE_MS,
          clock,
          logger,
        });
  const workers = [...new Set([main, uploader])];
  await main.use(() => {});

  const aheadOf = (following: Iterable<StoredSegment> | undefined): StoredSegment[] | undefined =>
    following && segmentsAhead(following, caches.memorySize);

  return {
    stats: sumOfStats(memories),
    threads: () => workers.flatMap(({ load }) => load),
    timeoutMs: settings.timeoutMs,
    unverifiedStartTimeoutMs: settings.unverifiedStartTimeoutMs ?? Number.POSITIVE_INFINITY,
    keysOf: (segment) => Object.values(buildObjectKeys(segment, settings.prefix)),
    inspect: (log, startOffset, signal) =>
      uploader.run(signal, (thread, id) => thread.call('inspect', id, openLogOf(log), startOffset), { log }),
    copy: (segment, { log, indexes }, { signal, pace }) =>
      uploader.run(signal, (thread, id) => thread.call('copy', id, segment, openLogOf(log), indexes), { log, pace }),
    scan(segment, cursor, wanted, target, following) {
      const moved = transferring(target, [target.buffer as ArrayBuffer]);
      return main.use((thread) => thread.call('scan', keyFieldsOf(segment), cursor, wanted, moved, aheadOf(following)));
    },
    read: (segment, position, target, following) =>
      main.use(async (thread) =>
        target.set(await thread.call('read', keyFieldsOf(segment), position, target.length, aheadOf(following))),
      ),
    index: (segment, kind) => main.use((thread) => thread.call('index', keyFieldsOf(segment), kind)),
    summaryOf: (segment) => main.use((thread) => thread.call('summaryOf', segment)),
    sizesOf: (segment) => main.use((thread) => thread.call('sizesOf', keyFieldsOf(segment))),
    delete: (segment, signal) => main.run(signal, (thread, id) => thread.call('delete', id, keyFieldsOf(segment))),
    confirm: (segment, signal) => main.run(signal, (thread, id) => thread.call('confirm', id, keyFieldsOf(segment))),
    check: (signal, name) => main.run(signal, (thread, id) => thread.call('check', id, name)),
    has: (key, signal) => main.run(signal, (thread, id) => thread.call('has', id, key)),
    async *list(signal, at) {
      const partition = at && { topic: at.topic, topicId: at.topicId, partition: at.partition };
      const thread = await main.use((running) => running);
      using operation = main.begin(thread, signal);
      for (;;) {
        const objects = await thread.call('list', operation.id, partition);
        if (objects.length === 0) return;
        yield* objects;
      }
    },
    forget: (segment) => main.notify((thread) => thread.send('forget', keyFieldsOf(segment))),
    limitIndexCache(size) {
      indexCacheLimit = size;
      main.notify((thread) => thread.send('limitIndexCache', size));
    },
    close: async () => void (await Promise.all(workers.map((worker) => worker.close()))),
  };
}

const openLogOf = (log: ByteSource): OpenLog => ({ size: log.byteLength, region: log.fileRegion?.() });

/** Returns only what the store needs. The custom metadata is copied, because a view would be sent with its buffer. */
function keyFieldsOf(segment: StoredSegment): StoredSegment {
  const { topic, topicId, partition, id, startOffset, size, customMetadata } = segment;
  return {
    topic,
    topicId,
    partition,
    id,
    startOffset,
    size,
    customMetadata: customMetadata && new Uint8Array(customMetadata),
  };
}

/** Returns the segments that a read can prefetch from. Manifests are prefetched up to two cache sizes ahead. */
function segmentsAhead(following: Iterable<StoredSegment>, cacheSize: number): StoredSegment[] {
  const segments: StoredSegment[] = [];
  let size = 0;
  for (const segment of following) {
    segments.push(keyFieldsOf(segment));
    size += segment.size;
    if (size >= 2 * cacheSize || segments.length === MAX_SEGMENTS_AHEAD) break;
  }
  return segments;
}
