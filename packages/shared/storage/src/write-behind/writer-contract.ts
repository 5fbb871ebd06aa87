/**
 * The interface of the writer thread, which `ThreadWriter` calls. The bytes to write are passed through shared memory,
 * which saves two copies.
 */
import type { Change } from './change.ts';

/** A write whose bytes lie in the shared memory, from `start` up to `end`. */
interface SharedWrite {
  readonly kind: 'sharedWrite';
  readonly path: string;
  readonly position: number;
  readonly start: number;
  readonly end: number;
}

export interface WriterThread {
  /** @throws StorageError */
  apply(changes: readonly (Change | SharedWrite)[]): void;
}
