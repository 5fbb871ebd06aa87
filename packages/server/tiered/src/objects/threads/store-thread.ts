/** The entry point of a thread that runs a segment store for the event loop. */
import { Buffer } from 'node:buffer';
import { readSync } from 'node:fs';
import { type ByteSource, type LogFields, type Logger, messageOf, systemClock, systemRandom } from '@skarab/base';
import { DiskStorage } from '@skarab/storage';
import { serveCalls, type ThreadCalls, transferring } from '@skarab/threads/calls';
import { KeyRing } from '../format/encryption.ts';
import { openSegmentStore } from '../open-segment-store.ts';
import type { CopyOptions, SegmentObject, SegmentStore } from '../segment-store.ts';
import { statsIn } from './shared-stats.ts';
import {
  type EventLoopMethods,
  type OpenLog,
  type OperationId,
  storeErrors,
  type ThreadMethods,
} from './store-contract.ts';

/** An upload asks the event loop for this much of the quota at once, because each call wakes the event loop. */
const PACE_BYTES = 1 << 20;
const LISTED_PER_CALL = 200;
/** With this nice value, a thread still gets a tenth of a core that another thread keeps busy. */
const BACKGROUND_NICE = 10;

let store: SegmentStore;
const operations = new Map<OperationId, { readonly ending: AbortController; listing?: AsyncIterator<SegmentObject> }>();

const signalOf = (id: OperationId): AbortSignal => operations.get(id)?.ending.signal ?? AbortSignal.abort();
const moved = (bytes: Uint8Array): Uint8Array => transferring(bytes, [bytes.buffer as ArrayBuffer]);

const eventLoop: ThreadCalls<EventLoopMethods> = serveCalls(
  {
    async open({ settings, keyPairs, indexCacheLimit, stats, isBackground }) {
      const context = { clock: systemClock, random: systemRandom, logger: loggerWith({}), storage: new DiskStorage() };
      store = await openSegmentStore(settings, { ...context, keyRing: new KeyRing(keyPairs), stats: statsIn(stats) });
      store.limitIndexCache(indexCacheLimit);
      if (isBackground) lowerPriority();
    },
    begin: (id) => void operations.set(id, { ending: new AbortController() }),
    end(id) {
      operations.get(id)?.ending.abort();
      operations.delete(id);
    },
    inspect: (id, log, startOffset) => store.inspect(sourceOf(id, log), startOffset, signalOf(id)),
    copy: (id, segment, log, indexes) =>
      store.copy(segment, { log: sourceOf(id, log), indexes }, { signal: signalOf(id), pace: paceOf(id, log.size) }),
    async scan(...args) {
      const window = await store.scan(...args);
      return transferring(window, [window.records.buffer as ArrayBuffer]);
    },
    async read(segment, position, size, following) {
      const bytes = Buffer.allocUnsafeSlow(size);
      await store.read(segment, position, bytes, following);
      return moved(bytes);
    },
    // The index is copied, because it stays in the cache.
    index: async (segment, kind) => moved(new Uint8Array(await store.index(segment, kind))),
    async list(id, partition) {
      const signal = signalOf(id);
      signal.throwIfAborted();
      const operation = operations.get(id)!;
      operation.listing ??= store.list(signal, partition)[Symbol.asyncIterator]();
      const objects: SegmentObject[] = [];
      while (objects.length < LISTED_PER_CALL) {
        const next = await operation.listing.next();
        if (next.done === true) break;
        objects.push(next.value);
      }
      return objects;
    },
    delete: (id, segment) => store.delete(segment, signalOf(id)),
    confirm: (id, segment) => store.confirm(segment, signalOf(id)),
    check: (id, name) => store.check(signalOf(id), name),
    has: (id, key) => store.has(key, signalOf(id)),
    summaryOf: (segment) => store.summaryOf(segment),
    sizesOf: (segment) => store.sizesOf(segment),
    forget: (segment) => store.forget(segment),
    limitIndexCache: (size) => store.limitIndexCache(size),
    close: () => store.close(),
  } satisfies ThreadMethods,
  storeErrors,
);

/**
 * Reads a log file through the event loop's descriptor. The reads are synchronous, so none is in flight when the
 * operation has ended and the event loop closes the file.
 */
function sourceOf(id: OperationId, { size, region }: OpenLog): ByteSource {
  const readDirectly = (offset: number, target: Uint8Array): number => {
    try {
      return region === undefined ? 0 : readSync(region.fd, target, 0, target.length, region.position + offset);
    } catch {
      // The event loop repeats the read, and its error names the file.
      return 0;
    }
  };
  const readThroughEventLoop = async (offset: number, target: Uint8Array): Promise<number> => {
    const bytes = await eventLoop.call('readLog', id, offset, target.length);
    target.set(bytes);
    return bytes.length;
  };
  return {
    byteLength: size,
    readInto: (offset, target) => readDirectly(offset, target) || readThroughEventLoop(offset, target),
    release() {},
  };
}

function paceOf(id: OperationId, logSize: number): CopyOptions['pace'] {
  let grantedBytes = 0;
  let usedBytes = 0;
  return async (size) => {
    usedBytes += size;
    while (grantedBytes < Math.min(usedBytes, logSize)) {
      const step = Math.min(PACE_BYTES, logSize - grantedBytes);
      await eventLoop.call('pace', id, step);
      grantedBytes += step;
    }
  };
}

function loggerWith(common: LogFields): Logger {
  const at =
    (level: Parameters<EventLoopMethods['log']>[0]) =>
    (fields: LogFields, message: string): void =>
      eventLoop.send('log', level, { ...common, ...fields }, message);
  const child = (fields: LogFields): Logger => loggerWith({ ...common, ...fields });
  return { debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error'), child };
}

/** Only Linux has a nice value for each thread. Elsewhere, the call would lower the priority of the whole process. */
function lowerPriority(): void {
  if (process.platform !== 'linux') return;
  const os = process.getBuiltinModule('node:os');
  try {
    os.setPriority(Math.min(os.constants.priority.PRIORITY_LOW, os.getPriority() + BACKGROUND_NICE));
  } catch (error) {
    loggerWith({ reason: messageOf(error) }).info({}, 'cannot lower the priority of uploads');
  }
}
