/**
 * A catalog without a server, in the layout of Iceberg's HadoopCatalog. A commit creates `vN.metadata.json` if that
 * does not exist yet, and `version-hint.text` helps readers to find it.
 *
 * Creating the file is not proof enough. Suppose that a task loads v5 and freezes, while others commit up to v50 and
 * delete the old files, or drop the table. It can then create v6 again, which nobody will read. So old files are
 * deleted in ascending order, and a commit counts only if its base still exists afterwards.
 */
import { Buffer } from 'node:buffer';
import { randomHexUuid } from '@skarab/base';
import { PermanentError, parseJson, RetriableError, readSettings, stringifyJson } from '@skarab/connector';
import { ObjectStoreError } from '@skarab/object-store';
import { canonicalOf, joinLocation, parseLocation } from '../core/location.ts';
import {
  applyUpdate,
  createMetadata,
  normalizeMetadata,
  type TableDefinition,
  type TableMetadata,
  type Update,
} from '../core/metadata.ts';
import { offsetsProperty } from '../core/offsets.ts';
import { tableProperties } from '../core/table-properties.ts';
import { Storage, type Stores } from '../files/storage.ts';
import type { Context } from '../iceberg-settings.ts';
import { type Catalog, catalogProperties, type LoadedTable } from './catalog.ts';

interface VersionedTable extends LoadedTable {
  readonly version: number;
  /** The store's version of the metadata file. It differs in a table that was created again. */
  readonly etag: string;
}

const HINT = 'version-hint.text';
/** A file in the warehouse, with which the sink tests conditional writes and recognizes its volume. */
const MARKER = '.skarab-warehouse';
/** Every tenth commit deletes old metadata files, up to this many. */
const MAX_DELETED = 100;

export class HadoopCatalog implements Catalog<VersionedTable> {
  readonly #context: Context;
  readonly #warehouse: string;
  readonly #stores: Stores;
  readonly #storage: Storage;
  #isChecked = false;

  constructor(context: Context, warehouse: string, stores: Stores) {
    const config = catalogProperties(context);
    this.#context = context;
    this.#warehouse = warehouse;
    this.#stores = stores;
    this.#storage = new Storage(stores, warehouse, () => config);
  }

  /** Some S3-compatible servers ignore the condition, and would let one commit overwrite another. */
  async check(): Promise<void> {
    if (this.#isChecked) return;
    const create = () => this.#createFile(joinLocation(this.#warehouse, MARKER), 'skarab');
    if ((await create()) !== undefined && (await create()) !== undefined)
      throw new PermanentError('The store ignores conditional writes (If-None-Match). Use a REST catalog with it.');
    this.#isChecked = true;
  }

  /** The hint saves a listing, but a frozen writer can set it back. */
  async load(name: string, known?: VersionedTable): Promise<VersionedTable | undefined> {
    const hinted = await this.#readHint(name);
    let found = known !== undefined && hinted >= known.version ? await this.#loadFrom(name, hinted, known) : undefined;
    if (found === undefined) {
      const newest = (await this.#listVersions(name)).at(-1);
      if (newest === undefined) return void (await this.#checkMounted());
      found = await this.#loadFrom(name, newest, undefined);
    }
    if (found === undefined)
      throw new ObjectStoreError('UNAVAILABLE', `The metadata of ${name} has changed while it was read`);

    // A writer may have died before it wrote the hint, and most readers trust the hint.
    const isOurs = Object.keys(found.metadata.properties).some((key) =>
      key.startsWith(offsetsProperty(this.#context.name, '')),
    );
    if (found.version !== hinted && isOurs) await this.#writeHint(name, found.version);
    return found;
  }

  async create(name: string, definition: TableDefinition): Promise<void> {
    const location = this.#locationOf(name);
    const metadata = createMetadata(
      definition,
      randomHexUuid(this.#context.random),
      location,
      this.#context.clock.nowMs(),
    );
    await this.check();
    await this.#createFile(this.#fileOf(name, 1), stringifyJson(metadata));
    await this.#writeHint(name, 1);
  }

  async commit(base: VersionedTable, updates: readonly Update[]): Promise<VersionedTable | undefined> {
    const { name, metadata: old } = base;
    const version = base.version + 1;
    const file = this.#fileOf(name, version);
    const baseFile = this.#fileOf(name, base.version);
    const { deletes, kept } = retentionOf(old);
    const updated = updates.reduce(applyUpdate, old);
    const metadata = {
      ...updated,
      'last-updated-ms': Math.max(old['last-updated-ms'], this.#context.clock.nowMs()),
      'metadata-log': [
        ...(old['metadata-log'] ?? []),
        { 'metadata-file': baseFile, 'timestamp-ms': old['last-updated-ms'] },
      ].slice(-kept),
    };

    await this.check();
    const hasBase = async (): Promise<boolean> => (await this.#storage.versionOf(baseFile)) === base.etag;
    const etag = (await hasBase()) ? await this.#createFile(file, stringifyJson(metadata)) : undefined;
    if (etag === undefined) return undefined;
    if (!(await hasBase())) {
      if ((await this.#storage.versionOf(file)) === etag) await this.#storage.delete(file);
      return undefined;
    }

    await this.#writeHint(name, version);
    if (deletes && version % 10 === 0) {
      const obsolete = (await this.#listVersions(name)).filter((one) => one < version - kept);
      for (const one of obsolete.slice(0, MAX_DELETED)) await this.#storage.delete(this.#fileOf(name, one));
    }
    return { ...base, metadata, version, etag };
  }

  async *list(namespace: readonly string[]): AsyncGenerator<string> {
    for await (const path of this.#storage.list(joinLocation(this.#warehouse, ...namespace)))
      if (path.endsWith(`/metadata/${HINT}`)) yield [...namespace, ...path.split('/').slice(0, -2)].join('.');
  }

  close(): void {
    this.#stores.close();
  }

  /** Otherwise, the empty mount point of a lost volume would look as if all tables had been dropped. */
  async #checkMounted(): Promise<void> {
    if (!this.#isChecked || (await this.#storage.versionOf(joinLocation(this.#warehouse, MARKER))) !== undefined)
      return;
    throw new RetriableError(
      `${this.#warehouse} has lost its files. Mount its volume, or restart the task to continue without them.`,
    );
  }

  /** The file is read after its successor was found missing. Otherwise, both could have been deleted in between. */
  async #loadFrom(name: string, start: number, known: VersionedTable | undefined): Promise<VersionedTable | undefined> {
    const version = await this.#newestFrom(name, start);
    const file = this.#fileOf(name, version);
    if (known?.version === version && (await this.#storage.versionOf(file)) === known.etag) return known;
    const found = await this.#storage.find(file);
    if (found === undefined) return undefined;
    const metadata = parseMetadata(file, found.bytes);
    const location = this.#locationOf(name);
    const isMoved = this.#resolve(metadata.location) !== this.#resolve(location);
    // Maintaining a copy would delete the files of the original.
    const problem = isMoved ? `it is in ${location}, but was copied or moved from ${metadata.location}` : undefined;
    return { name, metadata, problem, storage: this.#storage, version, etag: found.version };
  }

  async #newestFrom(name: string, start: number): Promise<number> {
    let version = start;
    while ((await this.#storage.versionOf(this.#fileOf(name, version + 1))) !== undefined) version++;
    return version;
  }

  async #listVersions(name: string): Promise<number[]> {
    const versions: number[] = [];
    for await (const file of this.#storage.list(this.#inMetadata(name), 'v')) {
      if (/^v\d+\..*gz/.test(file))
        throw new PermanentError(
          `The table ${name} has write.metadata.compression-codec=gzip, which needs a REST catalog`,
        );
      if (/^v\d+\.metadata\.json$/.test(file)) versions.push(Number.parseInt(file.slice(1), 10));
    }
    return versions.sort((a, b) => a - b);
  }

  async #readHint(name: string): Promise<number> {
    return Number(Buffer.from((await this.#storage.find(this.#inMetadata(name, HINT)))?.bytes ?? []).toString());
  }

  /** The write may overtake that of a later commit, so it is repeated until the hint is current. */
  async #writeHint(name: string, version: number): Promise<void> {
    // Hadoop's local file system keeps a checksum beside each file, and would reject the new hint.
    const checksum = this.#inMetadata(name, `.${HINT}.crc`);
    if (!checksum.startsWith('s3') && (await this.#storage.versionOf(checksum)) !== undefined)
      await this.#storage.delete(checksum);
    for (let [written, newest] = [0, version]; written < newest; newest = await this.#newestFrom(name, written)) {
      await this.#storage.put(this.#inMetadata(name, HINT), [Buffer.from(String(newest))]);
      written = newest;
    }
  }

  /** Returns undefined if the file exists. */
  #createFile(location: string, text: string): Promise<string | undefined> {
    return this.#storage.put(location, [Buffer.from(text)], null).catch((error: unknown) => {
      if (error instanceof ObjectStoreError && error.code === 'CONFLICT') return undefined;
      throw error;
    });
  }

  #fileOf(name: string, version: number): string {
    return this.#inMetadata(name, `v${version}.metadata.json`);
  }

  #inMetadata(name: string, ...file: string[]): string {
    return joinLocation(this.#locationOf(name), 'metadata', ...file);
  }

  #locationOf(name: string): string {
    return joinLocation(this.#warehouse, ...name.split('.'));
  }

  #resolve(location: string): string {
    const { bucket, path } = parseLocation(location);
    return bucket === undefined ? this.#stores.resolve(path) : canonicalOf(`${location}/`);
  }
}

function parseMetadata(file: string, bytes: Uint8Array): TableMetadata {
  try {
    return normalizeMetadata(parseJson(Buffer.from(bytes).toString()) as TableMetadata);
  } catch (cause) {
    throw new PermanentError(`The metadata file ${file} is corrupt. Restore it, or drop the table.`, { cause });
  }
}

function retentionOf({ properties }: TableMetadata): { deletes: boolean; kept: number } {
  const [deletes, kept] = [
    'write.metadata.delete-after-commit.enabled',
    'write.metadata.previous-versions-max',
  ] as const;
  const options = readSettings({ [deletes]: tableProperties[deletes], [kept]: tableProperties[kept] }, properties);
  return { deletes: options[deletes], kept: Math.max(1, options[kept]) };
}
