/**
 * Lookups in the indexes of a segment that was copied elsewhere, such as to remote storage. The bytes of the indexes
 * are in memory.
 */
import type { StorageFile } from '@skarab/storage';
import { OffsetIndex } from './offset-index.ts';
import { TimeIndex } from './time-index.ts';
import { type AbortedTxn, TransactionIndex } from './transaction-index.ts';

/** Returns the position of a batch at or before `offset`. */
export function positionIn(offsetIndex: Uint8Array, baseOffset: number, offset: number): number {
  return new OffsetIndex(fileOf(offsetIndex), baseOffset, offsetIndex.length, false).lookup(offset);
}

/**
 * Looks up a timestamp in a time index. Returns the offset from which to search for the first record with that
 * timestamp or a later one.
 */
export function offsetIn(timeIndex: Uint8Array, baseOffset: number, timestamp: number): number {
  return new TimeIndex(fileOf(timeIndex), baseOffset, timeIndex.length, false).lookup(timestamp).offset;
}

/** Like `TransactionIndex.collect`, but only for transactions whose markers are below `endOffset`. */
export function collectAbortedIn(
  txnIndex: Uint8Array,
  endOffset: number,
  [startOffset, upperBoundOffset]: readonly [number, number],
  found: AbortedTxn[],
): boolean {
  const index = new TransactionIndex(fileOf(txnIndex), false);
  index.truncateTo(endOffset);
  return index.collect(startOffset, upperBoundOffset, found);
}

/**
 * Wraps the bytes of an index in an object that has the `StorageFile` methods that lookups call. Truncating such an
 * index changes only its number of entries, not the bytes.
 */
function fileOf(bytes: Uint8Array): StorageFile {
  const file: Pick<StorageFile, 'path' | 'size' | 'read' | 'truncate'> = {
    path: 'a copied index',
    size: () => bytes.length,
    read: (target, position) => {
      const part = bytes.subarray(position, position + target.length);
      target.set(part);
      return part.length;
    },
    truncate: () => {},
  };
  return file as StorageFile;
}
