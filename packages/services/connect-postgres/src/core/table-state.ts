/**
 * What the source remembers about one table between two checks, and the gap that a difference means. The state is part
 * of the source offset. To keep that small, it holds short hashes instead of names and definitions.
 */
import { crypto } from '@skarab/base';
import type { TopicState } from '@skarab/connector';

/** What the catalog and Kafka say about one captured table. */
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
  /** The names of the columns by their number, with null for a dropped one. */
  readonly columnNames: readonly (string | null)[];
  /** The file of the table's rows, which a rewrite replaces. */
  readonly fileNode: number;
  /** The file of the table or of each of its partitions, by OID. */
  readonly files: ReadonlyMap<number, number>;
  /** A value that changes whenever a column is added or altered. */
  readonly columnsVersion: string;
  /** The names, types and defaults of the columns of the primary key, or null if there is none. */
  readonly keyDefinition: string | null;
  /** The enum types of the columns, with their labels in the order in which they were added. */
  readonly enums: readonly { readonly id: number; readonly labels: readonly string[] }[];
  /** The topic of the table's records. Undefined if it is unknown or does not exist. */
  readonly topic: TopicState | undefined;
}

/** The kinds of gap. Those in capitals have lost changes; the others concern only rows or columns from before. */
export const GAPS = {
  R: 'was replaced by another table of the same name, or had another name or was not captured for a while',
  U: 'is or was missing from the publication',
  F: 'has another row filter in the publication',
  O: 'is in a publication whose options were changed',
  H: 'was hidden from its snapshot by row-level security, and is read once that has ended',
  x: 'was truncated or has lost a partition, and no record deletes those rows (list t in skipped.operations if that is intended)',
  c: 'has another column list in the publication',
  t: 'was rewritten by ALTER TABLE, which can change values or hide changes',
  a: 'got a partition that had rows already',
  e: 'has an enum whose label was renamed',
  k: 'has another definition of its key, so older records of a row can have another key or partition',
  n: 'has a new column with the name of a former one, whose values the older records have',
  l: 'had rows before it was captured and published under this name',
  d: 'had its older records in a topic that was deleted',
  p: 'has a topic that got more partitions, so older records of a row can be in another partition',
} as const;
export type GapKind = keyof typeof GAPS;

/** The fields of a state, in their order in the offset. They contain no dots and no spaces. */
export const FIELDS = [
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
  'names',
  'topic',
] as const;

/**
 * `id` is the table's OID, or an empty string while no such table is captured. `columnCount` and `fileNode` are from
 * when the table was first seen. `names` has `NAME_LENGTH` characters for each column.
 */
export type TableState = Record<(typeof FIELDS)[number], string>;

/** Marks the membership of a partition, which ends without a gap when the partition is detached. */
const IMPLIED = '^';
const NAME_LENGTH = 3;
const DROPPED = '*'.repeat(NAME_LENGTH);

export const hashOf = (text: string | number | null | undefined, length = 4): string =>
  text == null ? '' : crypto().hash('sha256', String(text), 'base64url').slice(0, length);

/** `known` is the state at the last check. What is unknown now stays as it was. */
export function stateOf(facts: TableFacts, known: TableState | undefined): TableState {
  const { membership, isImplied, columnNames, topic } = facts;
  const id = facts.id.toString(36);
  const first = known?.id === id ? known : undefined;
  const columnsVersion = hashOf(facts.columnsVersion);
  const inherited = membership === undefined ? known : undefined;
  return {
    id,
    membership: (isImplied ? IMPLIED : '') + hashOf(membership),
    // An unpublished table inherits its last restrictions.
    filter: inherited?.filter ?? hashOf(facts.rowFilter),
    columns: inherited?.columns ?? hashOf(facts.columnList),
    columnCount: first?.columnCount ?? String(columnNames.length),
    fileNode: first?.fileNode ?? hashOf(facts.fileNode),
    files: Array.from(facts.files, (pair) => pair.map((number) => number.toString(36)).join(':')).join(),
    columnsVersion,
    keyDefinition: hashOf(facts.keyDefinition),
    enums: facts.enums.map(({ id, labels }) => `${id}:${labels.length}:${hashOf(labels.join())}`).join(),
    names:
      first?.columnsVersion === columnsVersion
        ? first.names
        : columnNames.map((name) => hashOf(name, NAME_LENGTH) || DROPPED).join(''),
    topic:
      topic === undefined
        ? (known?.topic ?? '')
        : `${hashOf(`${topic.clusterId} ${topic.name}`)}:${hashOf(topic.topicId)}:${topic.partitionCount}`,
  };
}

/** Returns the files of a state, by the OID of their table or partition. */
export function filesIn({ files }: TableState): Map<number, number> {
  const pairs = files === '' ? [] : files.split(',');
  return new Map(pairs.map((pair) => pair.split(':').map((text) => Number.parseInt(text, 36)) as [number, number]));
}

/** Returns the gap between two states of a table. `now` is the state of `facts`. */
export function gapBetween(
  known: TableState,
  now: TableState,
  facts: TableFacts,
  isPublicationAltered: boolean,
): GapKind | undefined {
  const wasPublished = known.membership !== '';
  const isPublished = now.membership !== '';
  if (!wasPublished) return isPublished ? 'l' : undefined;
  if (known.id !== now.id) return 'R';
  if (!isPublished) return known.membership.startsWith(IMPLIED) ? undefined : 'U';
  if (known.filter !== now.filter) return 'F';
  if (isPublicationAltered) return 'O';
  if (known.columns !== now.columns) return 'c';
  if (known.membership !== now.membership) return 'U';
  if (known.keyDefinition !== now.keyDefinition) return 'k';
  if (hasRenamedLabel(known, facts)) return 'e';
  if (hasReusedName(known, now)) return 'n';
  return topicGap(known, now);
}

function hasRenamedLabel(known: TableState, { enums }: TableFacts): boolean {
  return known.enums.split(',').some((text) => {
    const [id, count, hash] = text.split(':');
    const labels = enums.find((one) => String(one.id) === id)?.labels;
    return labels !== undefined && hashOf(labels.slice(0, Number(count)).join()) !== hash;
  });
}

/** Whether a name belongs to another column than before. */
function hasReusedName(known: TableState, now: TableState): boolean {
  if (now.names.startsWith(known.names)) return false;
  const [before, after] = [known, now].map(({ names }) => names.match(new RegExp(`.{${NAME_LENGTH}}`, 'g')) ?? []);
  const given = after!.filter((name, index) => name !== DROPPED && name !== before![index]);
  return before!.some((name, index) => name !== after![index] && given.includes(name));
}

function topicGap(known: TableState, now: TableState): GapKind | undefined {
  const [oldName, oldId, oldCount] = known.topic.split(':');
  const [name, id, count] = now.topic.split(':');
  if (oldName !== name) return undefined;
  if (oldId !== id) return 'd';
  return Number(count) > Number(oldCount) ? 'p' : undefined;
}
