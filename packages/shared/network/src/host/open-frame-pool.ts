/**
 * Creates the pool for the frames of a process. With SKARAB_OVERWRITE_RELEASED=1, which this repository's tests set,
 * released memory is overwritten, so that code that still reads it fails.
 */
import { FramePool } from '../core/frame-pool.ts';

export function openFramePool(maxIdleBytes: number): FramePool {
  return new FramePool(maxIdleBytes, process.env['SKARAB_OVERWRITE_RELEASED'] === '1');
}
