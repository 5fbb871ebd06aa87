/**
 * Detects gaps: changes of a captured table that its topic lacks, although the stream has never failed.
 *
 * PostgreSQL sends only what the publication contained at the time of a change, and says nothing about the rest. So the
 * task compares the catalog with what it saw last. For example:
 *
 * 1. The table `orders` is in the publication, through the catalog row with the OID 500.
 * 2. Somebody drops it from the publication, inserts an order, and adds it again. That creates the row 510.
 * 3. The next check finds 510 instead of 500, and reports a gap until a snapshot has read the table.
 *
 * The state is part of the source offset, so this also works if the task was stopped meanwhile.
 */
import {
  FIELDS,
  filesIn,
  GAPS,
  type GapKind,
  gapBetween,
  hashOf,
  stateOf,
  type TableFacts,
  type TableState,
} from './table-state.ts';

export interface CatalogFacts {
  readonly tables: readonly TableFacts[];
  /** The highest OID of any table, captured or not. */
  readonly highestId: number;
  /** The oldest transaction that these facts may not include. */
  readonly xmin: number;
  /** A value that changes whenever the publication's options or its owner do. */
  readonly version: string;
  readonly owner: string;
}

export interface Gap {
  readonly table: string;
  readonly reason: string;
  readonly hasLostChanges: boolean;
  /** Whether there is no gap if the table is empty. */
  readonly needsRows: boolean;
  /** Whether a snapshot has skipped the table, and should read it as soon as it can. */
  readonly isUnread: boolean;
}

/** What has happened to the files and columns of a table since the last check. */
export interface TableChanges {
  /** The OIDs of the table, or of those partitions, that have a new file. */
  readonly movedIds: readonly number[];
  readonly hasMovedAll: boolean;
  readonly hasLostPartition: boolean;
  readonly hasNewPartition: boolean;
  readonly hasNewColumns: boolean;
  /** The oldest transaction that the last check may not have seen. */
  readonly sinceXid: number;
}

const UNSTREAMED = { rewrite: 't', attach: 'a', removal: 'x' } as const;
export type UnstreamedChange = keyof typeof UNSTREAMED;

interface Entry extends TableState {
  gap: { readonly kind: GapKind } | undefined;
}

/** A longer state is kept only in memory, because the offset must fit into a record. */
const MAX_STORED_LENGTH = 800_000;
const MAX_ABSENT = 200;

const keyOf = (table: string): string => hashOf(table, 8);

export class TableWatch {
  readonly #entries = new Map<string, Entry>();
  #names = new Map<string, string>();
  #header: { highestId: number; version: string; owner: string; xmin: number } | undefined;

  /** Restores the state from the result of `encode`. */
  constructor(stored?: unknown) {
    if (typeof stored !== 'string') return;
    const [header = [], ...entries] = stored.split(' ').map((part) => part.split('.'));
    this.#header = {
      highestId: Number(header[0]),
      version: header[1] ?? '',
      owner: header[2] ?? '',
      xmin: Number(header[3]),
    };
    for (const [key = '', ...values] of entries) {
      const fields = Object.fromEntries(FIELDS.map((name, index) => [name, values[index] ?? '']));
      const kind = values[FIELDS.length] ?? '';
      this.#entries.set(key, { ...fields, gap: kind in GAPS ? { kind } : undefined } as Entry);
    }
  }

  /** Forgets the state, because the topics start again with a snapshot, or with an accepted loss. */
  reset(): void {
    this.#entries.clear();
    this.#header = undefined;
  }

  encode(): string | null {
    if (this.#header === undefined) return null;
    const entries = Array.from(this.#entries, ([key, entry]) =>
      [key, ...FIELDS.map((name) => entry[name]), entry.gap?.kind].join('.'),
    );
    const text = [Object.values(this.#header).join('.'), ...entries].join(' ');
    return text.length > MAX_STORED_LENGTH ? null : text;
  }

  /** Compares the catalog with the last check, and records the gaps. */
  update({ tables, highestId, xmin, ...publication }: CatalogFacts): void {
    const before = this.#header;
    const version = hashOf(publication.version);
    const owner = hashOf(publication.owner);
    const isAltered = before !== undefined && before.version !== version && before.owner === owner;
    this.#header = { highestId, version, owner, xmin };
    this.#names = new Map(tables.map(({ table }) => [keyOf(table), table]));

    for (const facts of tables) {
      const key = keyOf(facts.table);
      const known = this.#entries.get(key);
      const now = stateOf(facts, known);
      const isLate = before !== undefined && facts.id <= before.highestId;
      const kind = known === undefined ? (isLate ? 'l' : undefined) : gapBetween(known, now, facts, isAltered);
      this.#entries.set(key, { ...now, gap: kind === undefined ? known?.gap : widened(known?.gap, kind) });
    }

    // Remember the tables that are gone, so that a successor of the same name is noticed.
    const absent = [...this.#entries].filter(([key]) => !this.#names.has(key));
    for (const [, entry] of absent) entry.id = '';
    for (const [key] of absent.slice(0, -MAX_ABSENT)) this.#entries.delete(key);
  }

  gaps(): Gap[] {
    return [...this.#names].flatMap(([key, table]) => {
      const kind = this.#entries.get(key)!.gap?.kind;
      if (kind === undefined) return [];
      return {
        table,
        reason: GAPS[kind],
        hasLostChanges: isLoss(kind),
        needsRows: needsRows(kind),
        isUnread: kind === 'H',
      };
    });
  }

  /**
   * Call this before a snapshot reads a whole table, and call the result when it has. That closes the table's gap,
   * unless another one has opened meanwhile.
   */
  beginSnapshot(table: string): () => void {
    const gap = this.#entries.get(keyOf(table))?.gap;
    return () => {
      const entry = this.#entries.get(keyOf(table));
      const isStillOpen = gap?.kind === 'U' && entry?.membership === '';
      if (entry !== undefined && entry.gap === gap && !isStillOpen) entry.gap = undefined;
    };
  }

  /** Returns undefined for a table that the last check has not seen. */
  changesOf({ table, id, files, columnsVersion }: TableFacts): TableChanges | undefined {
    const known = this.#entries.get(keyOf(table));
    if (known?.id !== id.toString(36)) return undefined;
    const before = filesIn(known);
    const kept = [...before.keys()].filter((one) => files.has(one));
    const movedIds = kept.filter((one) => files.get(one) !== before.get(one));
    return {
      movedIds,
      hasMovedAll: movedIds.length === kept.length,
      hasLostPartition: kept.length < before.size,
      hasNewPartition: kept.length < files.size,
      hasNewColumns: known.columnsVersion !== hashOf(columnsVersion),
      sinceXid: this.#header!.xmin,
    };
  }

  /** Records that a snapshot has skipped a table. Returns false if the table is not watched. */
  onHidden(table: string): boolean {
    const entry = this.#entries.get(keyOf(table));
    if (entry !== undefined) entry.gap = { kind: 'H' };
    return entry !== undefined;
  }

  /** Records that the rows of a table have changed without a record. */
  onUnstreamed(table: string, change: UnstreamedChange): void {
    const entry = this.#entries.get(keyOf(table));
    if (entry !== undefined) entry.gap = widened(entry.gap, UNSTREAMED[change]);
  }

  /**
   * Notes the name under which the stream reports a table. Returns true if that opens a gap: a captured table has had
   * another name since the last check, so its topic lacks those changes.
   */
  onStreamed(table: string, id: number): boolean {
    const key = keyOf(table);
    const text = id.toString(36);
    const [, renamed] = this.#entries.entries().find((pair) => pair[1].id === text && pair[0] !== key) ?? [];
    if (renamed === undefined || renamed.gap !== undefined) return false;
    renamed.gap = { kind: 'R' };
    return true;
  }

  /** Closes the gap of a table without a snapshot. */
  accept(table: string): void {
    this.#entries.get(keyOf(table))!.gap = undefined;
  }

  /** Whether the publication has restricted the table's rows or columns at the last check. */
  wasRestricted(table: string): boolean {
    const { filter = '', columns = '' } = this.#entries.get(keyOf(table)) ?? {};
    return filter !== '' || columns !== '';
  }

  /** Returns the highest column number when the table was first seen, and whether it has been rewritten since. */
  baselineOf(table: string, id: number, fileNode: number): { columnCount: number; isRewritten: boolean } | undefined {
    const entry = this.#entries.get(keyOf(table));
    if (entry?.id !== id.toString(36)) return undefined;
    return { columnCount: Number(entry.columnCount), isRewritten: entry.fileNode !== hashOf(fileNode) };
  }
}

const isLoss = (kind: GapKind): boolean => kind < 'a';

const needsRows = (kind: GapKind): boolean => !isLoss(kind) && kind !== 'x' && kind !== 'c';
const severityOf = (kind: GapKind): number => (isLoss(kind) ? 2 : needsRows(kind) ? 0 : 1);

/** Returns a new gap with the worse of both kinds, so that a running snapshot does not close it. */
function widened(gap: Entry['gap'], kind: GapKind): Entry['gap'] {
  return { kind: gap !== undefined && severityOf(gap.kind) >= severityOf(kind) ? gap.kind : kind };
}
