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
 * The state is part of the source offset, so this also works if the task was stopped meanwhile. To keep the offset
 * small, it holds short hashes instead of names and definitions.
 */
import { crypto } from '@skarab/base';

/** What the catalog says about one captured table. */
export interface TableFacts {
  /** The table, as `schema.table`. */
  readonly table: string;
  readonly id: number;
  /** What makes it part of the publication, such as the OID of a catalog row. Undefined if it is not published. */
  readonly membership: string | undefined;
  /** Whether it is published only as a partition of another table. */
  readonly isImplied: boolean;
  readonly rowFilter: string | null;
  readonly columnList: string | null;
  /** The highest column number, and the file of the table's rows, which a rewrite replaces. */
  readonly columnCount: number;
  readonly fileNode: number;
  /** The files of the table and of all its partitions. If it is undefined, the last known files stay. */
  readonly files: string | undefined;
  /** A value that changes whenever a column is added or altered. */
  readonly columnsVersion: string;
  /** The names, types and defaults of the columns of the primary key, or null if there is none. */
  readonly keyDefinition: string | null;
  /** The enum types of the columns, with their labels in the order in which they were added. */
  readonly enums: readonly { readonly id: number; readonly labels: readonly string[] }[];
}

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

/** The kinds of gap. Those in capitals have lost changes; the others lack only rows or columns from before. */
const GAPS = {
  R: 'was replaced by another table of the same name, or had another name or was not captured for a while',
  U: 'is or was missing from the publication',
  F: 'has another row filter in the publication',
  O: 'is in a publication whose options were changed',
  H: 'was hidden from its snapshot by row-level security, and is read once that has ended',
  c: 'has another column list in the publication',
  t: 'was rewritten by ALTER TABLE, which can change values or hide changes',
  a: 'got a partition that had rows already',
  e: 'has an enum whose label was renamed',
  k: 'has another definition of its key, so older records of a row can have another key or partition',
  l: 'had rows before it was captured and published under this name',
} as const;
type GapKind = keyof typeof GAPS;

export interface Gap {
  readonly table: string;
  readonly reason: string;
  readonly hasLostChanges: boolean;
  /** Whether there is no gap if the table is empty. */
  readonly needsRows: boolean;
  /** Whether a snapshot has skipped the table, and should read it as soon as it can. */
  readonly isUnread: boolean;
}

/** The fields of an entry in the offset. They follow its key, and precede the kind of its gap. */
const FIELDS = [
  'id',
  'membership',
  'filter',
  'columns',
  'columnCount',
  'fileNode',
  'files',
  'columnsVersion',
  'keyDefinition',
  'enums',
] as const;

/**
 * `id` is the table's OID, or an empty string while no such table is captured. `columnCount` and `fileNode` are from
 * when the table was first seen. `files` is empty after a TRUNCATE.
 */
interface Entry extends Record<(typeof FIELDS)[number], string> {
  gap: { readonly kind: GapKind } | undefined;
}

/** Above this number of tables, the state is kept only in memory. */
const MAX_STORED = 5000;
const MAX_ABSENT = 200;
/** Marks the membership of a partition, which ends without a gap when the partition is detached. */
const IMPLIED = '^';

const hashOf = (text: string | number | null | undefined, length = 4): string =>
  text == null ? '' : crypto().createHash('sha256').update(String(text)).digest('base64url').slice(0, length);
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

  /** The oldest transaction that the last check may not have seen. */
  get xmin(): number | undefined {
    return this.#header?.xmin;
  }

  /** Forgets the state, because the topics start again with a snapshot, or with an accepted loss. */
  reset(): void {
    this.#entries.clear();
    this.#header = undefined;
  }

  encode(): string | null {
    if (this.#header === undefined || this.#entries.size > MAX_STORED) return null;
    const entries = Array.from(this.#entries, ([key, entry]) =>
      [key, ...FIELDS.map((name) => entry[name]), entry.gap?.kind].join('.'),
    );
    return [Object.values(this.#header).join('.'), ...entries].join(' ');
  }

  /** Compares the catalog with the last check, and records the gaps. */
  update({ tables, highestId, xmin, ...publication }: CatalogFacts): void {
    const before = this.#header;
    const [version, owner] = [hashOf(publication.version), hashOf(publication.owner)];
    const isAltered = before !== undefined && before.version !== version && before.owner === owner;
    this.#header = { highestId, version, owner, xmin };
    this.#names = new Map(tables.map(({ table }) => [keyOf(table), table]));

    for (const facts of tables) {
      const [key, now] = [keyOf(facts.table), entryOf(facts)];
      const known = this.#entries.get(key);
      const isLate = before !== undefined && facts.id <= before.highestId;
      const kind =
        known === undefined
          ? isLate
            ? 'l'
            : undefined
          : (compare(known, now, isAltered) ?? compareColumns(known, facts));
      const gap =
        kind === undefined ? known?.gap : { kind: known?.gap && isLoss(known.gap.kind) ? known.gap.kind : kind };
      const first = known?.id === now.id ? known : now;
      if (facts.files === undefined) now.files = first.files;
      this.#entries.set(key, { ...now, columnCount: first.columnCount, fileNode: first.fileNode, gap });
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
      const needsRows = 'ltaek'.includes(kind);
      return { table, reason: GAPS[kind], hasLostChanges: isLoss(kind), needsRows, isUnread: kind === 'H' };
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

  /** Returns what has changed about a table since the last check. `hasNewFiles` is undefined after a TRUNCATE. */
  changesOf({ table, id, files, columnsVersion }: TableFacts): {
    hasNewFiles: boolean | undefined;
    hasNewColumns: boolean;
  } {
    const known = this.#entries.get(keyOf(table));
    if (known?.id !== id.toString(36)) return { hasNewFiles: false, hasNewColumns: false };
    return {
      hasNewFiles: known.files === '' ? undefined : known.files !== hashOf(files),
      hasNewColumns: known.columnsVersion !== hashOf(columnsVersion),
    };
  }

  forgetFiles(table: string): void {
    const entry = this.#entries.get(keyOf(table));
    if (entry !== undefined) entry.files = '';
  }

  /** Records that a snapshot has skipped a table. Returns false if the table is not watched. */
  onHidden(table: string): boolean {
    const entry = this.#entries.get(keyOf(table));
    if (entry !== undefined) entry.gap = { kind: 'H' };
    return entry !== undefined;
  }

  /** Records that a table has rows or values that the stream has not sent. */
  onUnstreamed(table: string, cause: 'rewrite' | 'attach'): void {
    const entry = this.#entries.get(keyOf(table));
    if (entry !== undefined) entry.gap = { kind: entry.gap?.kind ?? (cause === 'rewrite' ? 't' : 'a') };
  }

  /**
   * Notes the name under which the stream reports a table. Returns true if that opens a gap: a captured table has had
   * another name since the last check, so its topic lacks those changes.
   */
  onStreamed(table: string, id: number): boolean {
    const [key, text] = [keyOf(table), id.toString(36)];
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

function entryOf(facts: TableFacts): Entry {
  const { id, membership, isImplied, rowFilter, columnList, columnCount, fileNode, files, columnsVersion } = facts;
  return {
    id: id.toString(36),
    membership: (isImplied ? IMPLIED : '') + hashOf(membership),
    filter: hashOf(rowFilter),
    columns: hashOf(columnList),
    columnCount: String(columnCount),
    fileNode: hashOf(fileNode),
    files: hashOf(files),
    columnsVersion: hashOf(columnsVersion),
    keyDefinition: hashOf(facts.keyDefinition),
    enums: facts.enums.map(({ id, labels }) => `${id}:${labels.length}:${hashOf(labels.join())}`).join(),
    gap: undefined,
  };
}

/** Returns the gap between two states of a table. An unpublished table inherits its last restrictions. */
function compare(known: Entry, now: Entry, isPublicationAltered: boolean): GapKind | undefined {
  const [wasPublished, isPublished] = [known.membership !== '', now.membership !== ''];
  if (!isPublished) [now.filter, now.columns] = [known.filter, known.columns];
  if (!wasPublished) return isPublished ? 'l' : undefined;
  if (known.id !== now.id) return 'R';
  if (!isPublished) return known.membership.startsWith(IMPLIED) ? undefined : 'U';
  if (known.filter !== now.filter) return 'F';
  if (isPublicationAltered) return 'O';
  if (known.columns !== now.columns) return 'c';
  return known.membership === now.membership ? undefined : 'U';
}

/** Returns the gap from a change of the key, or of the labels that an enum had at the last check. */
function compareColumns(known: Entry, { keyDefinition, enums }: TableFacts): GapKind | undefined {
  if (known.keyDefinition !== hashOf(keyDefinition)) return 'k';
  const isRenamed = known.enums.split(',').some((text) => {
    const [id, count, hash] = text.split(':');
    const labels = enums.find((one) => String(one.id) === id)?.labels;
    return labels !== undefined && hashOf(labels.slice(0, Number(count)).join()) !== hash;
  });
  return isRenamed ? 'e' : undefined;
}
