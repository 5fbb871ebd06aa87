/** The calls between the event loop and a thread of the segment store, and the errors that they carry. */
import { ConfigError, type FileRegion, type LogFields, NewerFormatError } from '@skarab/base';
import type { SegmentContent } from '@skarab/log';
import { ObjectStoreError } from '@skarab/object-store';
import { defaultErrorCodec, type ErrorCodec } from '@skarab/threads/calls';
import type { KeyPairs } from '../format/encryption.ts';
import {
  DamagedSegmentError,
  type SegmentFiles,
  type SegmentObject,
  type SegmentStore,
  type SegmentSummary,
  type StoredSegment,
} from '../segment-store.ts';
import type { StoreSettings } from '../settings/read-properties.ts';

/** Identifies an operation in place of its `AbortSignal`, which cannot be sent to another thread. */
export type OperationId = number;

export interface ThreadSetup {
  readonly settings: StoreSettings;
  readonly keyPairs: KeyPairs;
  /** See `SegmentStore.limitIndexCache`. */
  readonly indexCacheLimit: number;
  /** The memory of the thread's `StoreStats`. */
  readonly stats: SharedArrayBuffer;
  /** If true, the thread lowers its scheduling priority. */
  readonly isBackground: boolean;
}

/** A log file that stays open until its operation has ended. */
export interface OpenLog {
  readonly size: number;
  /** Undefined if only the event loop can read the bytes, for example because some are not on disk yet. */
  readonly region: FileRegion | undefined;
}

type WithoutSignal = 'index' | 'scan' | 'forget' | 'limitIndexCache' | 'summaryOf' | 'sizesOf' | 'close';

/** The methods of `SegmentStore`, in a form that can cross threads. */
export interface ThreadMethods extends Pick<SegmentStore, WithoutSignal> {
  open(setup: ThreadSetup): Promise<void>;
  /** Must precede the other calls with this ID. */
  begin(id: OperationId): void;
  /** Aborts the operation if it is still running, and forgets it. */
  end(id: OperationId): void;
  inspect(id: OperationId, log: OpenLog, startOffset: number): Promise<SegmentContent>;
  copy(
    id: OperationId,
    segment: StoredSegment & SegmentSummary,
    log: OpenLog,
    indexes: SegmentFiles['indexes'],
  ): Promise<Uint8Array | null>;
  read(segment: StoredSegment, position: number, size: number, following?: StoredSegment[]): Promise<Uint8Array>;
  delete(id: OperationId, segment: StoredSegment): Promise<void>;
  confirm(id: OperationId, segment: StoredSegment): Promise<void>;
  check(id: OperationId, name: string | undefined): Promise<void>;
  has(id: OperationId, key: string): Promise<boolean>;
  /** Returns the next objects of the operation's listing, or an empty array at its end. */
  list(id: OperationId, partition: Parameters<SegmentStore['list']>[1]): Promise<SegmentObject[]>;
}

export interface EventLoopMethods {
  log(level: 'debug' | 'info' | 'warn' | 'error', fields: LogFields, message: string): void;
  /** See `CopyOptions.pace`. */
  pace(id: OperationId, sizeInBytes: number): Promise<void>;
  /** Returns between one and `size` bytes of the operation's log file. */
  readLog(id: OperationId, position: number, size: number): Promise<Uint8Array>;
}

type EncodedError = { readonly message: string } & (
  | { readonly kind: 'store'; readonly code: ObjectStoreError['code'] }
  | { readonly kind: 'damage' }
  | { readonly kind: 'newer' }
  | { readonly kind: 'config'; readonly option: string; readonly value: string | null }
);

/** Keeps the classes of errors. A store that is unavailable must never look like one that has lost a segment. */
export const storeErrors: ErrorCodec<EncodedError | ReturnType<typeof defaultErrorCodec.encode>> = {
  encode(error) {
    if (error instanceof ObjectStoreError) return { kind: 'store', message: error.message, code: error.code };
    if (error instanceof DamagedSegmentError) return { kind: 'damage', message: error.message };
    if (error instanceof NewerFormatError) return { kind: 'newer', message: error.message };
    if (error instanceof ConfigError)
      return { kind: 'config', message: error.message, option: error.option, value: error.value };
    return defaultErrorCodec.encode(error);
  },
  decode(encoded) {
    if (encoded.kind === 'store') return new ObjectStoreError(encoded.code, encoded.message);
    if (encoded.kind === 'damage') return new DamagedSegmentError(encoded.message);
    if (encoded.kind === 'newer') return new NewerFormatError(encoded.message);
    if (encoded.kind === 'config') return new ConfigError(encoded.option, encoded.value, '', encoded.message);
    return defaultErrorCodec.decode(encoded);
  },
};
