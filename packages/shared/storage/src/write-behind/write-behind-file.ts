/**
 * A file whose changes wait in the queue of its directory.
 *
 * Every read retains the file. While the file is retained, it holds a descriptor and its own pending patches, so it
 * stays readable even if its path is renamed or deleted. A file that is not on the disk yet consists of its patches
 * only, and gets its descriptor as soon as the writer has created it.
 *
 * If the directory writes through, calls go straight to the file on disk whenever nothing is pending around it.
 */
import { Buffer } from 'node:buffer';
import type { FileRegion } from '@skarab/base';
import { ColdRead } from '../cold-read.ts';
import { isMissing } from '../disk/storage-errors.ts';
import type { StorageFile } from '../ports.ts';
import { MAX_LIST_BYTES, type Patch } from './change.ts';
import { patchBytes, patchedSize } from './patches.ts';
import type { Numbered } from './pending-changes.ts';
import { atSource, changesOf, missing, type WriteBehindDirectory } from './write-behind-directory.ts';

interface Retention {
  count: number;
  hasDescriptor: boolean;
  patches: Numbered<Patch>[];
}

export class WriteBehindFile implements StorageFile {
  path: string;
  readonly #directory: WriteBehindDirectory;
  readonly #onDisk: StorageFile;
  #retention: Retention | undefined;
  /**
   * True from the first patch until the file is closed. During that time, the file is known to exist, and the writer
   * thread may have it open.
   */
  #isPatched = false;

  constructor(path: string, directory: WriteBehindDirectory) {
    this.path = path;
    this.#directory = directory;
    this.#onDisk = directory.disk.file(path);
  }

  size(): number {
    if (this.#isDirect()) return this.#onDisk.size();
    const retention = this.#retention;
    if (retention === undefined) return this.#directory.status(this.path)?.size ?? 0;
    return patchedSize(retention.hasDescriptor ? this.#onDisk.size() : 0, this.#pendingPatches(retention));
  }

  write(chunks: readonly Uint8Array[], position: number): void {
    if (this.#isDirect()) {
      this.#onDisk.write(chunks, position);
      return;
    }
    const all = Buffer.concat(chunks);
    // An empty write becomes a patch too, because it creates the file.
    for (let start = 0; start === 0 || start < all.length; start += MAX_LIST_BYTES) {
      const bytes = all.subarray(start, start + MAX_LIST_BYTES);
      this.#patch({ kind: 'write', path: this.path, position: position + start, bytes });
    }
  }

  async writeAsync(chunks: readonly Uint8Array[], position: number): Promise<void> {
    if (this.#isDirect()) return this.#onDisk.writeAsync(chunks, position);
    this.write(chunks, position);
    await this.#directory.queue.whenWritten();
  }

  truncate(size: number): void {
    if (this.#isDirect()) this.#onDisk.truncate(size);
    else this.#patch({ kind: 'truncate', path: this.path, size });
  }

  read(target: Uint8Array, position: number): number {
    if (this.#isDirect()) return this.#onDisk.read(target, position);
    const retention = this.#retain();
    try {
      const count = retention.hasDescriptor ? this.#onDisk.read(target, position) : 0;
      return patchBytes(target, count, position, this.#pendingPatches(retention));
    } catch (error) {
      // A hanging disk must not occupy the whole thread pool.
      throw error instanceof ColdRead ? new ColdRead(() => this.#directory.queue.pool.run(error.load)) : error;
    } finally {
      this.release();
    }
  }

  async readAsync(target: Uint8Array, position: number): Promise<number> {
    if (this.#isDirect()) return this.#onDisk.readAsync(target, position);
    const retention = this.#retain();
    try {
      // Take the pending patches before the read, because the writer may apply them during the read or after it.
      const patches = this.#pendingPatches(retention);
      const read = (): Promise<number> => this.#onDisk.readAsync(target, position);
      const count = retention.hasDescriptor ? await this.#directory.queue.pool.run(read) : 0;
      return patchBytes(target, count, position, patches);
    } finally {
      this.release();
    }
  }

  view(position: number, length: number): Uint8Array | undefined {
    return this.#isDirect() ? this.#onDisk.view(position, length) : undefined;
  }

  async sync(): Promise<void> {
    if (this.#directory.writesThrough) {
      await this.#directory.whenWritten(this.path);
      await this.openAhead();
    }
    try {
      this.#retain();
    } catch (error) {
      if (isMissing(error)) return;
      throw error;
    }
    try {
      await this.#directory.afterChanges(this.path, () => this.#onDisk.sync());
    } finally {
      this.release();
    }
  }

  async openAhead(): Promise<void> {
    if (this.#isDirect()) await this.#onDisk.openAhead?.();
  }

  rename(path: string): void {
    if (this.#isDirect() && this.#directory.isDirect(path)) this.#onDisk.rename(path);
    else if (this.#directory.status(this.path) !== null) this.#directory.rename(this.path, path);
    this.relocate(path);
  }

  relocate(path: string): void {
    this.path = path;
    this.#onDisk.relocate(path);
  }

  delete(): void {
    this.#isPatched = false;
    this.#onDisk.close();
    if (this.#isDirect()) this.#onDisk.delete();
    else if (this.#directory.isDeferring) this.#directory.queue.add({ kind: 'delete', path: this.path });
    else this.#directory.delete(this.path);
  }

  retain(): void {
    this.#retain();
  }

  release(): void {
    const retention = this.#retention!;
    if (--retention.count > 0) return;
    this.#retention = undefined;
    if (retention.hasDescriptor) this.#onDisk.release();
  }

  region(position: number, length: number): FileRegion | undefined {
    const retention = this.#retention;
    if (retention?.hasDescriptor !== true) return undefined;
    const isAfter = (patch: Patch): boolean => patch.kind === 'write' && patch.position >= position + length;
    return this.#pendingPatches(retention).every(isAfter) ? this.#onDisk.region(position, length) : undefined;
  }

  close(): void {
    this.#closeInWriter();
    this.#onDisk.close();
  }

  /** True if the next call can go to the file on disk. */
  #isDirect(): boolean {
    if (!this.#directory.isDirect(this.path)) return false;
    // A read during a pending rename has used the old path.
    this.#onDisk.relocate(this.path);
    return true;
  }

  #patch(patch: Patch): void {
    const directory = this.#directory;
    if (!this.#isPatched && !directory.isDeferring) directory.createFile(this.path);
    this.#isPatched = true;
    const numbered = directory.queue.add(patch);
    // The writer must not keep the file open, because it would not notice a direct rename or deletion.
    if (directory.writesThrough) this.#closeInWriter();
    if (this.#retention === undefined) return;
    this.#forgetApplied(this.#retention);
    this.#retention.patches.push(numbered);
  }

  #closeInWriter(): void {
    const { queue } = this.#directory;
    if (this.#isPatched && !queue.hasFailed) queue.add({ kind: 'close', path: this.path });
    this.#isPatched = false;
  }

  #retain(): Retention {
    this.#retention ??= this.#open();
    this.#retention.count++;
    return this.#retention;
  }

  #open(): Retention {
    if (this.#isDirect()) {
      this.#onDisk.retain();
      return { count: 0, hasDescriptor: true, patches: [] };
    }

    const { path } = this;
    const { queue } = this.#directory;
    const { origin, sources, patches } = queue.lookUp(path);
    const retention: Retention = { count: 0, hasDescriptor: false, patches };
    const openAt = (source: string): true => {
      this.#onDisk.relocate(source);
      this.#onDisk.retain();
      retention.hasDescriptor = true;
      return true;
    };
    if (origin === 'onDisk' && atSource(sources, openAt) !== null) return retention;
    if (origin !== 'newFile' && patches.length === 0) throw missing('open', path);
    queue.atThisPoint(path, () => this.#retention === retention && openAt(path));
    return retention;
  }

  #pendingPatches(retention: Retention): Patch[] {
    this.#forgetApplied(retention);
    return changesOf(retention.patches);
  }

  #forgetApplied(retention: Retention): void {
    const { appliedNumber } = this.#directory.queue;
    if (!retention.hasDescriptor || (retention.patches[0]?.number ?? Number.POSITIVE_INFINITY) > appliedNumber) return;
    retention.patches = retention.patches.filter(({ number }) => number > appliedNumber);
  }
}
