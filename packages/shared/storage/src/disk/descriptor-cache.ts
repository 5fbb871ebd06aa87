/**
 * Limits the number of open file descriptors, because ten thousand partitions have thirty thousand files.
 *
 * It closes the least recently used descriptors first. It never closes a retained descriptor, so files that are being
 * sent can exceed the limit.
 */
import { isWithin } from '../paths.ts';

const MAX_ATTEMPTS = 16;

export interface DescriptorOwner {
  /** True if the descriptor must stay open. */
  readonly isRetained: boolean;
  readonly path: string;
  closeDescriptor(): void;
  /** Closes the descriptor as soon as it is no longer retained. */
  close(): void;
}

export class DescriptorCache {
  readonly #maxOpen: number;
  /** The owners of the open descriptors, least recently used first. */
  readonly #owners = new Set<DescriptorOwner>();
  #latest: DescriptorOwner | undefined;
  #shrinkCount = 0;

  constructor(maxOpen: number) {
    this.#maxOpen = maxOpen;
  }

  get openCount(): number {
    return this.#owners.size;
  }

  /** Call this after opening a descriptor. If the limit is exceeded, the least recently used descriptors are closed. */
  add(owner: DescriptorOwner): void {
    this.#owners.add(owner);
    this.#latest = owner;
    if (this.#owners.size > this.#maxOpen) this.#evict(owner);
  }

  /** Must be called when a descriptor is used. */
  touch(owner: DescriptorOwner): void {
    if (this.#latest === owner) return;
    this.#owners.delete(owner);
    this.#owners.add(owner);
    this.#latest = owner;
  }

  /** Must be called after a descriptor was closed. */
  remove(owner: DescriptorOwner): void {
    this.#owners.delete(owner);
    if (this.#latest === owner) this.#latest = undefined;
  }

  /**
   * Calls `open`. If the process has no descriptors left, closes some and retries once.
   *
   * @throws the errors of `open`.
   */
  withRoom<Result>(open: () => Result): Result {
    try {
      return open();
    } catch (error) {
      if (!isOutOfDescriptors(error) || !this.#shrink()) throw error;
      return open();
    }
  }

  /**
   * Same as `withRoom` for an asynchronous `open`. Several such calls can fail together, and others can take the room
   * before a retry. So a call closes descriptors only if no other has done so meanwhile, and retries more than once.
   *
   * @throws the errors of `open`.
   */
  async withRoomFor<Result>(open: () => Promise<Result>): Promise<Result> {
    for (let attempt = 1; ; attempt++) {
      const shrinkCount = this.#shrinkCount;
      try {
        return await open();
      } catch (error) {
        if (!isOutOfDescriptors(error) || attempt === MAX_ATTEMPTS) throw error;
        if (this.#shrinkCount === shrinkCount && !this.#shrink()) throw error;
      }
    }
  }

  /** Closes half of the descriptors; returns whether any could be closed. */
  #shrink(): boolean {
    const before = this.#owners.size;
    let left = Math.ceil(before / 2);
    for (const owner of [...this.#owners]) {
      if (left <= 0) break;
      if (owner.isRetained) continue;
      owner.closeDescriptor();
      left--;
    }
    if (this.#owners.size === before) return false;
    this.#shrinkCount++;
    return true;
  }

  /** Closes all descriptors that are not retained. */
  closeAll(): void {
    for (const owner of [...this.#owners]) {
      if (!owner.isRetained) owner.closeDescriptor();
    }
  }

  /**
   * Closes the descriptors of a removed file, or of the files in a removed directory, so that their disk space is
   * freed.
   */
  closeWithin(path: string): void {
    for (const owner of this.#owners) if (isWithin(owner.path, path)) owner.close();
  }

  #evict(newest: DescriptorOwner): void {
    // Close several descriptors at once, because iterating over a Set gets slow after many deletions from its front.
    const wanted = this.#maxOpen - Math.floor(this.#maxOpen / 16);
    for (const owner of this.#owners) {
      if (owner === newest || owner.isRetained) continue;
      owner.closeDescriptor();
      if (this.#owners.size <= wanted) return;
    }
  }
}

function isOutOfDescriptors(error: unknown): boolean {
  const { code } = error as { code?: string };
  return code === 'EMFILE' || code === 'ENFILE';
}
