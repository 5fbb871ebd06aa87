import { Buffer } from 'node:buffer';

/**
 * Copies `source` to `position` in `target`, which must have room for it.
 *
 * Use this where one side can be shared memory. There, `set` and `Buffer.from` copy byte by byte unless both sides are equally aligned, which takes twelve
 * times as long.
 */
export function copyBytes(source: Uint8Array, target: Uint8Array, position: number): void {
  Buffer.prototype.copy.call(source, target, position);
}
