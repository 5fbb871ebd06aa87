/**
 * Keeps checking what the source relies on: the publication, the identity of each table, replica identities and
 * row-level security. What it finds goes into the task's status, and the other tables continue.
 */
import { sleep } from '@skarab/connector';
import type { Connection } from '../connection/connection.ts';
import { DatabaseError, TableBusyError } from '../connection/database-error.ts';
import { ownRowsOf } from '../connection/sql.ts';
import { idOf } from '../core/capture-filters.ts';
import type { Gap, TableFacts } from '../core/table-watch.ts';
import type { CaptureDependencies } from './capture-dependencies.ts';
import type { ListedTable, Published } from './catalog.ts';
import { inSession } from './connections.ts';
import { isMaintained, membershipOf, namesOf, type Publication, readPublication } from './publication.ts';

const OPERATIONS = { c: 'inserts', u: 'updates', d: 'deletes', t: 'truncations' };
const MAX_LISTED_GAPS = 20;

export class TableMonitor {
  /** Called with the new value of the offset field `table_states`. */
  onChanged: (states: string | null) => void = () => {};
  readonly #dependencies: CaptureDependencies;
  readonly #reported = new Map<string, string | undefined>();
  #published = new Map<string, Published>();

  constructor(dependencies: CaptureDependencies) {
    this.#dependencies = dependencies;
  }

  /** Returns the publication's row filter for a table, as of the last check. */
  rowFilterOf(table: string): string | undefined {
    return this.#published.get(table)?.rowfilter ?? undefined;
  }

  /** Checks periodically until the task stops. Never rejects. */
  async run(): Promise<void> {
    const { context, signal } = this.#dependencies;
    const intervalMs = context.settings['slot.guard.interval.ms'];
    while (intervalMs > 0) {
      await sleep(context.clock, intervalMs, signal);
      if (signal.aborted) return;
      try {
        await inSession(context, 'guard', signal, async (connection) => {
          await connection.query('set lock_timeout = 5000');
          await this.check(connection);
        });
        this.#report('check', undefined);
      } catch (error) {
        if (!signal.aborted)
          this.#report('check', `The publication and the tables cannot be checked: ${(error as Error).message}`);
      }
    }
  }

  /** @throws the errors of `Connection`. */
  async check(connection: Connection): Promise<void> {
    const { context, catalog, capture, watch } = this.#dependencies;
    // Read the catalog as of one moment, so that a concurrent ALTER PUBLICATION is seen either whole or not at all.
    await connection.query('begin isolation level repeatable read, read only');
    const all = await catalog.allTables(connection);
    const publication = await readPublication(connection, context.settings['publication.name']);
    this.#published = await catalog.published(connection);
    await connection.query('rollback');

    const captured = all.filter((table) => capture.filters.hasTable(table));
    watch.update({
      tables: captured.map((table) => factsOf(table, publication)),
      highestId: all.reduce((highest, { id }) => Math.max(highest, id), 0),
      version: `${publication?.id} ${publication?.version}`,
      owner: publication?.owner ?? '',
    });
    for (const gap of watch.gaps())
      if (await this.#isAcceptable(gap, captured.find((table) => idOf(table) === gap.table)!, connection))
        watch.accept(gap.table);

    this.onGapsChanged();
    if (publication !== undefined) this.#checkPublication(publication, captured);
    if (publication !== undefined) this.#checkIdentities(publication, all, captured);
    this.#checkRowSecurity(captured);
  }

  /** Call this before a snapshot reads a whole table, and call the result when it has. */
  beginSnapshot(table: string): () => void {
    const close = this.#dependencies.watch.beginSnapshot(table);
    const hasGap = this.#reported.get('gap') !== undefined;
    return () => {
      close();
      if (hasGap) this.onGapsChanged();
    };
  }

  onGapsChanged(): void {
    const { watch } = this.#dependencies;
    const gaps = watch.gaps();
    const lines = gaps
      .slice(0, MAX_LISTED_GAPS)
      .map(({ table, reason }) => `The topic of ${table} is incomplete, because the table ${reason}.`);
    const advice =
      'The other tables continue. Correct the publication, and send an execute-snapshot signal for the table; skarab verify-cdc lists deleted rows that remain. ' +
      'To accept the gap instead, set capture.gap.handling.mode=warn for one start.';
    const state = gaps.some(({ hasLostChanges }) => hasLostChanges) ? 'FAILED' : 'RUNNING';
    this.#report('gap', gaps.length === 0 ? undefined : [...lines, advice].join('\n'), state);
    this.onChanged(watch.encode());
  }

  async #isAcceptable(
    { table, reason, needsRows }: Gap,
    listed: ListedTable,
    connection: Connection,
  ): Promise<boolean> {
    const { settings, logger } = this.#dependencies.context;
    if (settings['capture.gap.handling.mode'] === 'warn') {
      logger.warn({ table }, `a topic is incomplete, because its table ${reason}`);
      return true;
    }
    if (!needsRows || listed.hidesRows) return false;
    if (/^(no_data|never)$/.test(settings['snapshot.mode'])) return true;
    return connection.query(`select from ${ownRowsOf(listed)} limit 1`).then(
      (rows) => rows.length === 0,
      (error) => (error instanceof DatabaseError || error instanceof TableBusyError ? false : Promise.reject(error)),
    );
  }

  #checkPublication(publication: Publication, captured: readonly ListedTable[]): void {
    const { settings } = this.#dependencies.context;
    const name = settings['publication.name'];
    const published = captured.filter((table) => this.#published.has(idOf(table)));
    const publishedIds = new Set(published.map(({ id }) => id));
    // The changes of a partitioned table arrive either under its own name or under those of its partitions.
    const covered = new Set(published.flatMap(({ id, ancestorIds }) => [id, ...ancestorIds]));
    const missing = captured.filter(
      ({ id, ancestorIds }) => !covered.has(id) && !ancestorIds.some((one) => publishedIds.has(one)),
    );
    // Without an include list, it is the publication that selects the tables.
    const isExpected = settings['table.include.list'] !== null || isMaintained(publication, settings);
    const advice = isMaintained(publication, settings) ? 'Restart the task to add' : 'Add';
    const omitted = Object.entries(OPERATIONS).filter(
      ([letter]) => !publication.operations.includes(letter) && !settings['skipped.operations'].includes(letter),
    );

    const problems = [
      isExpected &&
        missing.length > 0 &&
        `The publication ${name} sends no changes of ${namesOf(missing)}. ${advice} a missing table. An unlogged table cannot be captured, and a partitioned one needs publish_via_partition_root.`,
      omitted.length > 0 &&
        `The publication ${name} sends no ${omitted.map(([, what]) => what).join(' and ')}. Publish them, or list them in skipped.operations.`,
    ];
    this.#report('publication', problems.filter(Boolean).join('\n') || undefined);
  }

  #checkIdentities(publication: Publication, all: readonly ListedTable[], captured: readonly ListedTable[]): void {
    const isChecked = (table: ListedTable): boolean =>
      /[ud]/.test(publication.operations) &&
      table.isLogged &&
      !table.hasPartitions &&
      membershipOf(table, publication) !== undefined;
    const keyless = all.filter((table) => !table.hasIdentity && isChecked(table));
    const isKeyChosen = this.#dependencies.context.settings['message.key.columns'] !== null;
    const partial = captured.filter((table) => table.identityLacksKey && !isKeyChosen && isChecked(table));
    const problems = [
      keyless.length > 0 &&
        `PostgreSQL rejects UPDATE and DELETE on ${namesOf(keyless)}, which is published without a replica identity.`,
      partial.length > 0 &&
        `The replica identity of ${namesOf(partial)} lacks a column of the primary key, so deletes and new keys cannot be captured.`,
    ].filter(Boolean);
    this.#report(
      'replica_identity',
      problems.length === 0 ? undefined : `${problems.join('\n')} Set REPLICA IDENTITY FULL.`,
    );
  }

  #checkRowSecurity(captured: readonly ListedTable[]): void {
    const { settings } = this.#dependencies.context;
    const onlyStreams =
      /^(no_data|never)$/.test(settings['snapshot.mode']) &&
      !settings['signal.data.collection'] &&
      settings['post.processors'].length === 0;
    const hidden = onlyStreams ? [] : captured.filter(({ hidesRows }) => hidesRows);
    this.#report('row_security', hidden.length === 0 ? undefined : rowSecurityProblem(hidden));
  }

  #report(cause: string, reason: string | undefined, state: 'RUNNING' | 'FAILED' = 'RUNNING'): void {
    const { context } = this.#dependencies;
    if (reason !== undefined && reason !== this.#reported.get(cause)) context.logger.warn({ cause }, reason);
    this.#reported.set(cause, reason);
    context.reportStall(cause, reason, state);
  }
}

export const rowSecurityProblem = (tables: readonly ListedTable[]): string =>
  `Row-level security hides rows of ${namesOf(tables)} from the connector's user, so no snapshot can read them. ` +
  'Run ALTER ROLE name BYPASSRLS, or leave the table out with table.exclude.list.';

function factsOf(table: ListedTable, publication: Publication | undefined): TableFacts {
  const { id, columnCount, fileNode, isLogged } = table;
  const member = publication && isLogged ? membershipOf(table, publication) : undefined;
  return {
    table: idOf(table),
    id,
    membership: member && String(member.id),
    isImplied: member !== undefined && member.tableId !== id,
    rowFilter: member?.rowFilter ?? null,
    columnList: member?.columnList ?? null,
    columnCount,
    fileNode,
  };
}
