/**
 * Reads key store and trust store files, and returns the same buffer until a file changes. The listeners of a node
 * often share a store, and its slow decryption happens only once per buffer.
 */
import type { Buffer } from 'node:buffer';
import { statSync } from 'node:fs';
import { readNamedFile } from '@skarab/config';

export class StoreFiles {
  readonly #read = new Map<string, { readonly state: string; readonly bytes: Buffer }>();

  /** @throws Node's error if the file cannot be read. */
  readonly read = (path: string): Buffer => {
    const state = stateOfFile(path);
    const known = this.#read.get(path);
    if (known !== undefined && known.state === state) return known.bytes;
    const bytes = readNamedFile(path);
    this.#read.set(path, { state, bytes });
    return bytes;
  };
}

/** Returns a fingerprint that changes with the file, or '' if the file is missing or cannot be read. */
export function stateOfFile(path: string): string {
  try {
    const { ino, size, ctimeMs } = statSync(path);
    return `${ino}:${size}:${ctimeMs}`;
  } catch {
    return '';
  }
}
