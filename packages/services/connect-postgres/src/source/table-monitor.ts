/**
 * Keeps checking what the source relies on: the publication, the identity of each table, replica identities and
 * row-level security. What it finds goes into the task's status, and the other tables continue.
 */
import { ConcurrencyLimit, getOrInsert, messageOf } from '@skarab/base';
import { sleep, type TopicState } from '@skarab/connector';
import type { Connection } from '../connection/connection.ts';
import { mayHaveRows } from '../connection/database-error.ts';
import { ownRowsOf } from '../connection/sql.ts';
import { idOf } from '../core/capture-filters.ts';
import type { TableFacts } from '../core/table-state.ts';
import type { Gap, UnstreamedChange } from '../core/table-watch.ts';
import type { CaptureDependencies } from './capture-dependencies.ts';
import type { ListedTable, Published } from './catalog.ts';
import { inSession } from './connections.ts';
import { isMaintained, membershipOf, namesOf, type Publication, readPublication } from './publication.ts';
import { findUnstreamedChanges } from './unstreamed-changes.ts';

const OPERATIONS = { c: 'inserts', u: 'updates', d: 'deletes', t: 'truncations' };
const MAX_LISTED_GAPS = 20;

export class TableMonitor {
  /** Called with the new value of the offset field `table_states`. */
  onChanged: (states: string | null) => void = () => {};
  readonly #dependencies: CaptureDependencies;
  readonly #reported = new Map<string, string | undefined>();
  readonly #checks = new ConcurrencyLimit(1);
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
      await this.checkNow();
    }
  }

  /** Checks in a session of its own, and reports a failure in the status. Never rejects. */
  async checkNow(): Promise<void> {
    const { context, signal } = this.#dependencies;
    const check = async (connection: Connection): Promise<void> => {
      await connection.query('set lock_timeout = 5000');
      await this.check(connection);
    };
    try {
      await this.#checks.run(() => inSession(context, 'guard', signal, check));
      this.#report('check', undefined);
    } catch (error) {
      if (!signal.aborted)
        this.#report('check', `The publication and the tables cannot be checked: ${messageOf(error)}`);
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
    const [xmin] = await connection.query('select txid_snapshot_xmin(txid_current_snapshot()) % (1::int8 << 32)');
    await connection.query('rollback');

    const captured = all.filter((table) => capture.filters.hasTable(table));
    const files = filesOf(all);
    const topics = await this.#topicsOf(captured);
    const tables = captured.map((table, index) => factsOf(table, files, publication, topics[index]));
    for (const [index, facts] of tables.entries()) {
      const changes = this.#published.has(facts.table) ? watch.changesOf(facts) : undefined;
      for await (const change of changes ? findUnstreamedChanges(captured[index]!, changes, connection) : [])
        this.#onUnstreamed(facts.table, change);
    }
    watch.update({
      tables,
      highestId: all.reduce((highest, { id }) => Math.max(highest, id), 0),
      xmin: Number(xmin![0]),
      version: `${publication?.id} ${publication?.version}`,
      owner: publication?.owner ?? '',
    });
    for (const gap of watch.gaps())
      if (await this.#isAcceptable(gap, captured.find((table) => idOf(table) === gap.table)!, connection))
        watch.accept(gap.table);

    this.onGapsChanged();
    if (publication !== undefined) this.#checkPublication(publication, all, captured);
    if (publication !== undefined) this.#checkIdentities(publication, all, captured);
    this.#checkRowSecurity(captured);
    this.#readUnhidden(captured);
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

  /** Call this for the captured tables of a TRUNCATE in the stream. */
  onTruncated(tables: readonly string[]): void {
    if (tables.length === 0 || !this.#dependencies.context.settings['skipped.operations'].includes('t')) return;
    for (const table of tables) this.#onUnstreamed(table, 'removal');
    this.onGapsChanged();
  }

  onGapsChanged(): void {
    const { watch } = this.#dependencies;
    const gaps = watch.gaps();
    const lines = gaps
      .slice(0, MAX_LISTED_GAPS)
      .map(({ table, reason }) => `The topic of ${table} is incomplete, because the table ${reason}.`);
    const advice =
      'The other tables continue. Correct the cause, and send an execute-snapshot signal for the table; skarab verify-cdc lists deleted rows that remain. ' +
      'To accept the gap instead, set capture.gap.handling.mode=warn for one start.';
    const state = gaps.some(({ hasLostChanges }) => hasLostChanges) ? 'FAILED' : 'RUNNING';
    this.#report('gap', gaps.length === 0 ? undefined : [...lines, advice].join('\n'), state);
    this.onChanged(watch.encode());
  }

  #onUnstreamed(table: string, change: UnstreamedChange): void {
    const { context, watch } = this.#dependencies;
    // Truncations are skipped by default. Only a user who has chosen that wants to keep the removed rows.
    const keepsRows = context.properties['skipped.operations']?.includes('t');
    if (change !== 'removal' || !keepsRows) watch.onUnstreamed(table, change);
  }

  /** Returns the topic of each table. If Kafka does not respond, they are unknown until a later check. */
  async #topicsOf(tables: readonly ListedTable[]): Promise<(TopicState | undefined)[]> {
    const { context, capture, signal } = this.#dependencies;
    try {
      const topics = await context.describeTopics(tables.map((table) => capture.filters.topicOf(table)));
      this.#report('topics', undefined);
      return topics;
    } catch (error) {
      if (!signal.aborted) this.#report('topics', `The topics cannot be checked: ${messageOf(error)}`);
      return [];
    }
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
    return !(await mayHaveRows(connection.query(`select from ${ownRowsOf(listed)} limit 1`)));
  }

  #checkPublication(publication: Publication, all: readonly ListedTable[], captured: readonly ListedTable[]): void {
    const { settings } = this.#dependencies.context;
    const name = settings['publication.name'];
    const published = captured.filter((table) => this.#published.has(idOf(table)));
    const publishedIds = new Set(published.map(({ id }) => id));
    // The changes of a partitioned table arrive either under its own name or under those of its partitions.
    const covered = new Set(published.flatMap(({ id, ancestorIds }) => [id, ...ancestorIds]));
    const missing = captured.filter(
      ({ id, ancestorIds }) => !covered.has(id) && !ancestorIds.some((one) => publishedIds.has(one)),
    );
    const unlogged = all.filter(
      ({ isLogged, ancestorIds }) => !isLogged && ancestorIds.some((one) => publishedIds.has(one)),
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
      unlogged.length > 0 &&
        `PostgreSQL streams no changes of the unlogged partitions ${namesOf(unlogged)}. Run ALTER TABLE … SET LOGGED.`,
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

  /** Queues a snapshot of the tables that row-level security no longer hides. */
  #readUnhidden(captured: readonly ListedTable[]): void {
    const { watch, queue } = this.#dependencies;
    if (queue.isInitialPending || queue.blocking.length > 0) return;
    const visible = new Set(captured.filter(({ hidesRows }) => !hidesRows).map(idOf));
    const due = watch.gaps().filter(({ table, isUnread }) => isUnread && visible.has(table) && !queue.awaits(table));
    if (due.length > 0) queue.block(due.map(({ table }) => ({ table, filter: null, surrogateKey: null })));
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

/** Returns `TableFacts.files` by the table's OID. */
function filesOf(tables: readonly ListedTable[]): Map<number, Map<number, number>> {
  const files = new Map<number, Map<number, number>>();
  for (const { id, ancestorIds, fileNode, hasPartitions } of tables)
    if (!hasPartitions)
      for (const owner of [id, ...ancestorIds]) getOrInsert(files, owner, () => new Map()).set(id, fileNode);
  return files;
}

function factsOf(
  table: ListedTable,
  files: ReturnType<typeof filesOf>,
  publication: Publication | undefined,
  topic: TopicState | undefined,
): TableFacts {
  const { id, columnNames, fileNode, columnsVersion, keyDefinition, enums, isLogged } = table;
  const member = publication && isLogged ? membershipOf(table, publication) : undefined;
  return {
    table: idOf(table),
    id,
    membership: member && String(member.id),
    isImplied: member !== undefined && member.tableId !== id,
    rowFilter: member?.rowFilter ?? null,
    columnList: member?.columnList ?? null,
    columnNames,
    fileNode,
    files: files.get(id) ?? new Map(),
    columnsVersion,
    keyDefinition,
    enums,
    topic,
  };
}
