import { Buffer } from 'node:buffer';

/**
 * Copies `source` to `position` in `target`, which must have room for it.
 *
 * Use this function if the source or the target can be shared memory. With shared memory, `set` and `Buffer.from` copy
 * byte by byte unless both sides are equally aligned, and that takes twelve times as long.
 */
export function copyBytes(source: Uint8Array, target: Uint8Array, position: number): void {
  Buffer.prototype.copy.call(source, target, position);
}
