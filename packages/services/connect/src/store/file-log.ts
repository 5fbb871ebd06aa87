/** The offsets file of a standalone worker. */
import { open, readFile, rename, rm } from 'node:fs/promises';
import { ConcurrencyLimit, messageOf, StateError } from '@skarab/base';
import { checkOwnership } from '@skarab/base/private-directory';
import type { StringRecord } from '../core/config-records.ts';
import { codeOf } from '../core/connect-error.ts';
import { decodeOffsetFile, encodeOffsetFile } from '../core/offset-file-format.ts';
import type { OffsetTable } from '../core/stored-offsets.ts';
import type { RecordLog } from './record-log.ts';

export class FileLog implements RecordLog {
  readonly #path: string;
  readonly #table: OffsetTable;
  readonly #writes = new ConcurrencyLimit(1);

  private constructor(path: string, table: OffsetTable) {
    this.#path = path;
    this.#table = table;
  }

  /**
   * Reads the file into `table`.
   *
   * @throws StateError if it exists but cannot be read.
   */
  static async open(path: string, table: OffsetTable): Promise<FileLog> {
    try {
      checkOwnership(path);
      for (const [key, value] of decodeOffsetFile(await readFile(path))) table.apply(key, value);
    } catch (error) {
      if (codeOf(error) !== 'ENOENT') throw new StateError(`cannot read the offsets in ${path}: ${messageOf(error)}`);
    }
    return new FileLog(path, table);
  }

  /**
   * Applies the records and replaces the file atomically, so that a crash leaves either the old offsets or the new
   * ones.
   */
  append(records: readonly StringRecord[]): Promise<void> {
    return this.#writes.run(async () => {
      for (const [key, value] of records) this.#table.apply(key, value);
      const temporary = `${this.#path}.tmp`;
      // Remove the file and create it exclusively. In a directory such as /tmp, another user may have put a symbolic
      // link there.
      await rm(temporary, { force: true });
      const file = await open(temporary, 'wx', 0o600);
      try {
        await file.writeFile(encodeOffsetFile(this.#table.records()));
        await file.sync();
      } finally {
        await file.close();
      }
      await rename(temporary, this.#path);
    });
  }

  async readToEnd(): Promise<void> {}

  close(): Promise<void> {
    return this.#writes.run(async () => {});
  }
}
