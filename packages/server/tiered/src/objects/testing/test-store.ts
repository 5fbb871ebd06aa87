/** A segment store on a bucket in memory. */
import { type Clock, seededRandom, silentLogger, systemClock } from '@skarab/base';
import { FaultyObjectStore } from '@skarab/object-store/testing';
import { MemoryStorage, type Storage } from '@skarab/storage';
import { openSegmentStore, parseStoreSettings } from '../open-segment-store.ts';
import type { SegmentStore } from '../segment-store.ts';

interface Dependencies {
  readonly clock?: Clock;
  readonly bucket?: FaultyObjectStore;
  readonly storage?: Storage;
}

export async function openTestStore(
  properties: Readonly<Record<string, string>> = {},
  deps: Dependencies = {},
): Promise<{ store: SegmentStore; bucket: FaultyObjectStore }> {
  const random = seededRandom(1);
  const {
    clock = systemClock,
    bucket = new FaultyObjectStore({ clock, random }),
    storage = new MemoryStorage(),
  } = deps;
  const settings = parseStoreSettings(new Map(Object.entries({ url: 's3://bucket', ...properties })));
  return {
    store: await openSegmentStore(settings, { clock, random, logger: silentLogger, storage, objectStore: bucket }),
    bucket,
  };
}
