/**
 * Reads the files of key stores and trust stores, each once per change. The listeners of a node often share them, and decrypting one takes tens of
 * milliseconds, which happens once per buffer.
 */
import type { Buffer } from 'node:buffer';
import { statSync } from 'node:fs';
import { readNamedFile } from '@skarab/config';

export class StoreFiles {
  readonly #read = new Map<string, { readonly state: string; readonly bytes: Buffer }>();

  /** Errors: Node's error if the file cannot be read. */
  readonly read = (path: string): Buffer => {
    const state = stateOfFile(path);
    const known = this.#read.get(path);
    if (known !== undefined && known.state === state) return known.bytes;
    const bytes = readNamedFile(path);
    this.#read.set(path, { state, bytes });
    return bytes;
  };
}

/** Returns a text that changes with the file; '' if it is missing or cannot be read. */
export function stateOfFile(path: string): string {
  try {
    const { ino, size, ctimeMs } = statSync(path);
    return `${ino}:${size}:${ctimeMs}`;
  } catch {
    return '';
  }
}
