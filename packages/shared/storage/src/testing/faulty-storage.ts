/**
 * An in-memory storage that simulates the faults of real disks: I/O errors on demand, torn writes, full and
 * read-only disks, and power loss.
 *
 * `crash` simulates a power loss:
 * - Each file keeps its synced content, and a random prefix of the later writes. The last of those writes may be torn.
 * - Directory changes are creations, renames and deletions. They survive up to the last directory sync, plus a random
 *   prefix of the later changes, as on journaling file systems.
 * - A truncation survives only together with all earlier directory changes.
 */
import { getOrInsert, type Random } from '@skarab/base';
import type { MemoryNode } from '../memory/memory-node.ts';
import {
  failure,
  MemoryStorage,
  type MemoryStorageOptions,
  type StorageObserver,
  type StorageOperation,
} from '../memory/memory-storage.ts';
import { isWithin } from '../paths.ts';
import type { Storage } from '../ports.ts';

type Change =
  | { readonly bytes: Uint8Array; readonly position: number }
  /** A truncation, with the number of directory changes (creations, renames and deletions) that came before it. */
  | { readonly size: number; readonly namesBefore: number };

export interface Fault {
  readonly operation: StorageOperation;
  /** The fault applies only to paths that contain this text. By default, it applies to all paths. */
  readonly path?: string;
  readonly errno: string;
  /** Number of matching operations that succeed first; default 0. */
  readonly after?: number;
  /** Number of matching operations that fail; default 1. */
  readonly times?: number;
}

interface ArmedFault extends Fault {
  passing: number;
  remaining: number;
}

/** A simulated file system. Its free space is what its files and other programs leave of its capacity. */
interface Volume {
  readonly root: string;
  capacityBytes: number;
  foreignBytes: number;
}

export class FaultyStorage extends MemoryStorage implements StorageObserver {
  readonly #random: Random;
  readonly #durable = new Map<MemoryNode, Uint8Array>();
  readonly #changes = new Map<MemoryNode, Change[]>();
  /** The undo functions of the directory changes that are not durable yet. */
  readonly #undo: (() => void)[] = [];
  #durableNames = 0;
  #faults: ArmedFault[] = [];
  readonly #volumes = new Map<string, Volume>();
  readonly #ballasts = new Map<string, number>();
  readonly #readOnly = new Set<string>();

  constructor(random: Random, options: MemoryStorageOptions = {}) {
    super(options);
    this.#random = random;
    this.observer = this;
  }

  fail(fault: Fault): void {
    this.#faults.push({ ...fault, passing: fault.after ?? 0, remaining: fault.times ?? 1 });
  }

  /** Undoes `fail`, `fill` and `makeReadOnly`, as `crash` does too. Capacities stay. */
  heal(): void {
    this.#faults = [];
    this.#readOnly.clear();
    for (const volume of this.#volumes.values()) volume.foreignBytes = 0;
  }

  /**
   * Makes `root` a file system of this size, or resizes it. Writes beyond it fail with ENOSPC, and deletions free
   * space. The size may be less than `usedBytes`, or Infinity. File systems must not be nested.
   */
  setCapacity(capacityBytes: number, root = '/'): void {
    this.#mount(root).capacityBytes = Math.min(capacityBytes, Number.MAX_SAFE_INTEGER);
  }

  /**
   * Simulates another program that takes all free space of the file system at `root`, except `usableBytes` and the
   * ballasts.
   */
  fill(usableBytes: number, root = '/'): void {
    const volume = this.#mount(root);
    let keptBytes = this.usedBytes(root) + usableBytes;
    for (const [directory, bytes] of this.#ballasts) if (contains(root, directory)) keptBytes += bytes;
    volume.foreignBytes = Math.max(0, volume.capacityBytes - keptBytes);
  }

  override async adjustBallast(directory: string, targetBytes: number): Promise<boolean> {
    this.#ballasts.set(directory, targetBytes);
    return true;
  }

  /** Makes every change and sync within `root` fail with EROFS, as ext4 does after an I/O error. */
  makeReadOnly(root = '/'): void {
    this.#readOnly.add(root);
  }

  override space(path: string): { totalBytes: number; usableBytes: number } {
    return this.#spaceAt(path);
  }

  #spaceAt(path: string): { totalBytes: number; usableBytes: number } {
    for (const { root, capacityBytes, foreignBytes } of this.#volumes.values()) {
      const limitBytes = capacityBytes - foreignBytes;
      if (limitBytes < Number.MAX_SAFE_INTEGER && contains(root, path))
        return { totalBytes: capacityBytes, usableBytes: Math.max(0, limitBytes - this.usedBytes(root)) };
    }
    return super.space(path);
  }

  /** Returns the storage as one simulated process sees it until the next crash. */
  attach(): Storage {
    return this.openForProcess();
  }

  /** Simulates a power loss; see the file header. */
  crash(): void {
    this.detach();
    this.heal();
    const keptNames = this.#random.int(this.#undo.length + 1);
    while (this.#undo.length > keptNames) this.#undo.pop()!();
    this.onSyncDirectory();
    for (const [node, changes] of this.#changes) {
      this.#replay(node, changes);
      this.#durable.set(node, node.view(0, node.size));
    }
    this.#changes.clear();
    this.comeUp();
  }

  before(operation: StorageOperation, path: string): void {
    for (const root of this.#readOnly) if (operation !== 'read' && contains(root, path)) throw failure(path, 'EROFS');
    for (const fault of this.#faults) {
      if (fault.operation !== operation || !path.includes(fault.path ?? '')) continue;
      if (fault.passing-- > 0) continue;
      if (fault.remaining-- <= 0) continue;
      throw failure(path, fault.errno);
    }
  }

  onWrite(path: string, node: MemoryNode, bytes: Uint8Array, position: number): number {
    const extending = Math.max(0, position + bytes.length - node.size);
    const { usableBytes } = this.#spaceAt(path);
    if (extending > usableBytes) {
      const arriving = Math.min(bytes.length, usableBytes);
      this.#note(node, { bytes: bytes.slice(0, arriving), position });
      node.write(bytes.subarray(0, arriving), position);
      throw failure(path, 'ENOSPC');
    }
    this.#note(node, { bytes: bytes.slice(), position });
    return bytes.length;
  }

  onTruncate(node: MemoryNode, size: number): void {
    this.#note(node, { size, namesBefore: this.#durableNames + this.#undo.length });
  }

  onSync(node: MemoryNode): void {
    for (const change of this.#changes.get(node) ?? []) {
      // A truncation that survives also makes the earlier directory changes durable.
      if ('size' in change) this.#keepNames(change.namesBefore - this.#durableNames);
    }
    this.#durable.set(node, node.view(0, node.size));
    this.#changes.delete(node);
  }

  onNames(undo: () => void): void {
    this.#undo.push(undo);
  }

  onSyncDirectory(): void {
    this.#keepNames(this.#undo.length);
  }

  #mount(root: string): Volume {
    return getOrInsert(this.#volumes, root, () => ({ root, capacityBytes: Number.MAX_SAFE_INTEGER, foreignBytes: 0 }));
  }

  /** Makes the next `count` directory changes durable. */
  #keepNames(count: number): void {
    if (count <= 0) return;
    this.#undo.splice(0, count);
    this.#durableNames += count;
  }

  #note(node: MemoryNode, change: Change): void {
    getOrInsert(this.#changes, node, () => []).push(change);
  }

  #replay(node: MemoryNode, changes: readonly Change[]): void {
    const durable = this.#durable.get(node);
    node.truncate(0);
    if (durable !== undefined) node.write(durable, 0);
    const tooEarly = changes.findIndex((change) => 'size' in change && change.namesBefore > this.#durableNames);
    const kept = this.#random.int((tooEarly < 0 ? changes.length : tooEarly) + 1);
    changes.slice(0, kept).forEach((change, index) => {
      if ('size' in change) node.truncate(change.size);
      else if (index < kept - 1) node.write(change.bytes, change.position);
      else node.write(change.bytes.subarray(0, this.#random.int(change.bytes.length + 1)), change.position);
    });
  }
}

function contains(root: string, path: string): boolean {
  return root === '/' || isWithin(path, root);
}
