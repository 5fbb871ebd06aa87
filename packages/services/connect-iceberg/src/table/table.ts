/**
 * Loads a table, and commits to it with optimistic concurrency.
 *
 * A commit that has failed may have happened, or may still happen, so its files must stay. The only accepted proof that
 * it never will is another snapshot with its sequence number.
 */
import { backoffMs, ConcurrencyLimit, messageOf, sleep } from '@skarab/base';
import { PermanentError, RetriableError } from '@skarab/connector';
import { type Catalog, isTransient, type LoadedTable } from '../catalog/catalog.ts';
import { findSnapshot, type TableDefinition, type Update } from '../core/metadata.ts';
import { offsetsProperty } from '../core/offsets.ts';
import { reasonUnsupported } from '../core/table-properties.ts';
import type { Context } from '../iceberg-settings.ts';
import { type TableConfig, tableConfigOf } from '../sink-config.ts';
import { type SnapshotChange, type WrittenSnapshot, writeSnapshot } from './snapshot-writer.ts';
import { TableView } from './table-view.ts';

/** The table has changed so that pending work no longer applies to it. */
export class ObsoleteError extends RetriableError {}

const MAX_ATTEMPTS = 40;
const MAX_ERRORS = 3;
const BACKOFF = { initialMs: 50, maxMs: 4000 };

export class Table {
  readonly name: string;
  readonly config: TableConfig;
  readonly offsetsProperty: string;
  /** The version that was last loaded or committed. */
  view: TableView | undefined;
  /** Whether the last load has succeeded. Only then does a missing view mean that the table does not exist. */
  isLoaded = false;
  readonly #context: Context;
  readonly #catalog: Catalog;
  /** Keeps a task's commits from conflicting with its own maintenance. */
  readonly #lock = new ConcurrencyLimit(1);
  #commitCount = 0;

  constructor(context: Context, catalog: Catalog, name: string) {
    this.name = name;
    this.config = tableConfigOf(context, name);
    this.offsetsProperty = offsetsProperty(context.name, this.config.branch);
    this.#context = context;
    this.#catalog = catalog;
  }

  /**
   * Returns the current version, or undefined if the table does not exist.
   *
   * @throws PermanentError if it is not supported.
   */
  async refresh(): Promise<TableView | undefined> {
    const known = this.view;
    const commitCount = this.#commitCount;
    try {
      const loaded = await this.#catalog.load(this.name, known?.loaded);
      const view = loaded === known?.loaded ? known : loaded && this.#viewOf(loaded);
      // A commit may have overtaken this load.
      if (commitCount === this.#commitCount) this.view = view;
      this.isLoaded = true;
      return view;
    } catch (error) {
      this.isLoaded = false;
      throw error;
    }
  }

  async create(definition: TableDefinition): Promise<TableView> {
    await this.#catalog.create(this.name, definition);
    const view = await this.refresh();
    if (view === undefined) throw new RetriableError(`The table ${this.name} was dropped right after its creation`);
    this.#context.logger.info({ table: this.name, location: view.metadata.location }, 'the table has been created');
    return view;
  }

  missingError(): Error {
    return new PermanentError(
      `The table ${this.name} does not exist. Create it, or set iceberg.tables.auto-create-enabled=true.`,
    );
  }

  /**
   * Commits the updates that `plan` returns for the current version. After a conflict or a lost response, it calls
   * `plan` again, which must return nothing if its work is done.
   *
   * @throws ObsoleteError if the table no longer has this UUID.
   */
  update(uuid: string, plan: (view: TableView) => readonly Update[] | Promise<readonly Update[]>): Promise<TableView> {
    const { clock, random, signal } = this.#context;
    const attempt = async (): Promise<TableView | undefined> => {
      const view = await this.refresh();
      if (view?.uuid !== uuid) throw new ObsoleteError(`The table ${this.name} has been dropped`);
      const updates = await plan(view);
      if (updates.length === 0) return view;
      const committed = await this.#catalog.commit(view.loaded, updates);
      if (committed === undefined) return undefined;
      this.#commitCount++;
      this.view = this.#viewOf(committed);
      return this.view;
    };

    return this.#lock.run(async () => {
      for (let [attempts, errors] = [0, 0]; attempts < MAX_ATTEMPTS; attempts++) {
        const view = await attempt().catch((error: unknown) => {
          if (error instanceof ObsoleteError || !isTransient(error) || ++errors === MAX_ERRORS) throw error;
        });
        if (view !== undefined) return view;
        await sleep(clock, random.int(backoffMs(BACKOFF, attempts)), signal);
      }
      throw new RetriableError(
        `${MAX_ATTEMPTS} commits to ${this.name} have conflicted. Use fewer tasks, or a longer commit interval.`,
      );
    });
  }

  /**
   * Adds a snapshot to the sink's branch. `plan` is called for each attempt, and checks that its change still applies.
   * `written` lists the files that were or will be written for it; those that no snapshot can need are deleted.
   */
  async commit(
    uuid: string,
    written: readonly string[],
    plan: (view: TableView) => Promise<SnapshotChange>,
  ): Promise<TableView> {
    const attempts: WrittenSnapshot[] = [];
    const { branch } = this.config;
    try {
      return await this.update(uuid, async (view) => {
        if (attempts.some(({ snapshot }) => findSnapshot(view.metadata, snapshot['snapshot-id']))) return [];
        const change = await plan(view);
        attempts.push(await writeSnapshot(view, change));
        const { snapshot } = attempts.at(-1)!;
        const ref = { ...view.metadata.refs[branch], type: 'branch', 'snapshot-id': snapshot['snapshot-id'] } as const;
        return [
          { action: 'add-snapshot', snapshot },
          { action: 'set-snapshot-ref', 'ref-name': branch, ...ref },
          ...(change.updates ?? []),
        ];
      });
    } finally {
      if (this.view?.uuid === uuid) await this.#deleteUnused(this.view, written, attempts);
    }
  }

  async #deleteUnused(
    { metadata, storage }: TableView,
    written: readonly string[],
    attempts: readonly WrittenSnapshot[],
  ): Promise<void> {
    const isLost = ({ snapshot: ours }: WrittenSnapshot): boolean =>
      metadata.snapshots.some(
        (one) => one['sequence-number'] === ours['sequence-number'] && one['snapshot-id'] !== ours['snapshot-id'],
      );
    const needed = new Set(attempts.filter((attempt) => !isLost(attempt)).flatMap(({ newFiles }) => newFiles));
    try {
      for (const file of new Set([...written, ...attempts.flatMap(({ newFiles }) => newFiles)]))
        if (!needed.has(file)) await storage.delete(file);
    } catch (error) {
      this.#context.logger.warn({ table: this.name, error: messageOf(error) }, 'cannot delete unused files');
    }
  }

  #viewOf(loaded: LoadedTable): TableView {
    const { branch, upserts, writeProperties } = this.config;
    const isTag = loaded.metadata.refs[branch]?.type === 'tag';
    const reason = isTag
      ? `its commit-branch ${branch} is a tag`
      : (loaded.problem ?? reasonUnsupported(loaded.metadata, writeProperties, upserts ? branch : undefined));
    if (reason !== undefined) throw new PermanentError(`The table ${this.name} is not supported: ${reason}`);
    return new TableView(this.#context, loaded, this.config);
  }
}
