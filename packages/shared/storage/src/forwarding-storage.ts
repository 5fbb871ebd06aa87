import type { DirectoryEntry, FileStatus, ReleaseLock, Storage } from './ports.ts';

/**
 * The base class of simulated storages that wrap other storages. It forwards each synchronous call to the storage that
 * `storageFor` returns for the path.
 */
export abstract class ForwardingStorage {
  protected abstract storageFor(path: string): Storage;

  status(path: string): FileStatus | null {
    return this.storageFor(path).status(path);
  }

  list(directory: string): DirectoryEntry[] {
    return this.storageFor(directory).list(directory);
  }

  makeDirectory(directory: string): boolean {
    return this.storageFor(directory).makeDirectory(directory);
  }

  rename(from: string, to: string): void {
    this.storageFor(from).rename(from, to);
  }

  delete(path: string): boolean {
    return this.storageFor(path).delete(path);
  }

  readFile(path: string): Uint8Array | null {
    return this.storageFor(path).readFile(path);
  }

  replaceFile(path: string, bytes: Uint8Array): void {
    this.storageFor(path).replaceFile(path, bytes);
  }

  setModifiedMs(path: string, modifiedMs: number): void {
    this.storageFor(path).setModifiedMs(path, modifiedMs);
  }

  space(path: string): { readonly totalBytes: number; readonly usableBytes: number } {
    return this.storageFor(path).space(path);
  }

  adjustBallast(directory: string, targetBytes: number): Promise<boolean> {
    return this.storageFor(directory).adjustBallast(directory, targetBytes);
  }

  lock(directory: string, name: string): ReleaseLock | null {
    return this.storageFor(directory).lock(directory, name);
  }
}
