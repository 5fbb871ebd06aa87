/** Computes what a file will contain once its pending patches are applied. */
import type { FileStatus } from '../ports.ts';
import type { Patch } from './change.ts';

/**
 * Returns the status that a file has after the patches. If they change its content, `nowMs` becomes its modification
 * time.
 */
export function patchedStatus(status: FileStatus, patches: readonly Patch[], nowMs: number): FileStatus {
  const last = patches.at(-1);
  if (last === undefined) return status;
  const modifiedMs = last.kind === 'setModified' ? last.modifiedMs : nowMs;
  return { size: patchedSize(status.size, patches), modifiedMs, isDirectory: false };
}

export function patchedSize(initialSize: number, patches: readonly Patch[]): number {
  let size = initialSize;
  for (const patch of patches) {
    if (patch.kind === 'truncate') size = patch.size;
    else if (patch.kind === 'write' && patch.bytes.length > 0)
      size = Math.max(size, patch.position + patch.bytes.length);
  }
  return size;
}

/**
 * Applies the patches to `target`, which holds `count` bytes that were read from the file at `position`. Returns the
 * number of valid bytes in `target` afterwards. That number is less than the size of `target` only if the patched file
 * ends there.
 */
export function patchBytes(target: Uint8Array, count: number, position: number, patches: readonly Patch[]): number {
  if (patches.length === 0) return count;
  target.fill(0, count);
  for (const patch of patches) {
    if (patch.kind === 'truncate') target.fill(0, Math.max(0, patch.size - position));
    else if (patch.kind === 'write') {
      const start = patch.position - position;
      if (start >= target.length) continue;
      target.set(patch.bytes.subarray(Math.max(0, -start), target.length - start), Math.max(0, start));
    }
  }
  return Math.max(0, Math.min(target.length, patchedSize(position + count, patches) - position));
}
