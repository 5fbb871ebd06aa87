/**
 * A log file of bounded size. When the file is full, it becomes `FILE.1`, `FILE.1` becomes `FILE.2`, and so on. The
 * oldest file is deleted.
 *
 * Lines are written synchronously, so that the last lines before a crash are in the file. If the file cannot be
 * written, for example because the disk is full, lines are dropped. A node must not fail because of its log.
 */

import { closeSync, fstatSync, mkdirSync, openSync, renameSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';
import { checkOwnership } from '@skarab/base/private-directory';
import type { Output } from '@skarab/command-line';

const MAX_BYTES = 100 << 20;
/** How many full files are kept. */
const KEPT_FILES = 5;

export class LogFile implements Output {
  readonly #path: string;
  readonly #maxBytes: number;
  #descriptor: number;
  #size: number;

  /**
   * Appends to the file and creates its directory if necessary.
   *
   * @throws Node's error if the file cannot be opened.
   */
  constructor(path: string, maxBytes = MAX_BYTES) {
    this.#path = path;
    this.#maxBytes = maxBytes;
    checkOwnership(dirname(path), { claim: true });
    checkOwnership(path);
    mkdirSync(dirname(path), { recursive: true });
    this.#descriptor = openSync(path, 'a');
    this.#size = fstatSync(this.#descriptor).size;
  }

  write(text: string): void {
    try {
      if (this.#size >= this.#maxBytes) this.#rotate();
      this.#size += writeSync(this.#descriptor, text);
    } catch {
      // Drop the line, because a node must not fail because of its log.
    }
  }

  /**
   * Opens the file again by its name, after another program such as logrotate has moved it. If opening fails, the old
   * file remains in use.
   */
  reopen(): void {
    try {
      const fresh = openSync(this.#path, 'a');
      closeSync(this.#descriptor);
      this.#descriptor = fresh;
      this.#size = fstatSync(fresh).size;
    } catch {
      // Keep the old file. For example, the directory may no longer be writable.
    }
  }

  #rotate(): void {
    // Reset the size even if the new file cannot be opened. Otherwise each further line would rotate again, and delete
    // an old file.
    this.#size = 0;
    for (let age = KEPT_FILES; age > 0; age--) {
      try {
        renameSync(age === 1 ? this.#path : `${this.#path}.${age - 1}`, `${this.#path}.${age}`);
      } catch {
        // This rotated file does not exist yet.
      }
    }
    this.reopen();
  }
}
