/**
 * Builds a random topology together with its batch model. Each step is applied twice: to the DSL, and to the plain
 * array or map of all its input. The model knows nothing of partitions, caches, commits or the order of arrival.
 */
import { getOrInsert, type Random } from '@skarab/base';
import { text } from '@skarab/client';
import { long, type Stream, type Table, Topology, topic, type Windows } from '../../src/index.ts';

export interface Row<Value = number> {
  readonly key: string;
  readonly value: Value;
  readonly timestamp: number;
}

interface ModelStream {
  readonly dsl: Stream<string, number>;
  readonly rows: readonly Row[];
  /** The input topics from which its records come. */
  readonly origins: readonly string[];
}

interface ModelTable {
  readonly dsl: Table<string, number>;
  /** Returns the rows after all input up to and including this time. */
  readonly at: (timeMs: number) => ReadonlyMap<string, number>;
  readonly origins: readonly string[];
  /** Whether it has a key-value store, which `process` can read. */
  readonly isStored: boolean;
}

const serdes = { key: text, value: long };
const KEYS = [...'abcdef'];
const END = Number.POSITIVE_INFINITY;
export const HOUR_MS = 3_600_000;

const mix = (left: number | null, right: number | null): number => ((left ?? 5) * 31 + (right ?? 7)) % 1009;
const keyFor = (value: number): string => KEYS[value % KEYS.length]!;
const isKept = (value: number): boolean => value % 4 !== 0;
const sum = (rows: readonly Row[]): number => rows.reduce((total, { value }) => total + value, 0);
const add = (total: number, value: number): number => total + value;

export class RandomTopology {
  readonly app = new Topology();
  /** The records of each input topic, in the order of their timestamps. */
  readonly inputs = new Map<string, Row<number | null>[]>();
  /** All records of the topic `stream`, and the last values of the topic `table`. */
  readonly expected: { readonly stream: readonly Row[]; readonly table: ReadonlyMap<string, number> };
  readonly steps: string[] = [];
  /** Whether a stream looks up a table. The result is then defined only if the table's records are there in time. */
  hasLookup = false;
  readonly #random: Random;
  readonly #call: (value: number) => PromiseLike<number>;
  /** The milliseconds in one unit of time. Large units exceed the margins that stores keep. */
  readonly #unitMs: number;
  readonly #streams: ModelStream[] = [];
  readonly #tables: ModelTable[] = [];
  /** The streams that will look up the table that is being built. */
  readonly #readers: ModelStream[] = [];

  /** `call` must resolve to its argument. */
  constructor(random: Random, call: (value: number) => PromiseLike<number>) {
    this.#random = random;
    this.#call = call;
    this.#unitMs = this.#pick([1, 1000]);
    const stream = this.#stream(1 + random.int(4));
    const table = random.int(8) === 0 ? this.#joinWindows() : this.#table(random.int(4));
    stream.dsl.to(topic('stream', serdes));
    table.dsl.to(topic('table', serdes));
    this.expected = { stream: stream.rows, table: table.at(END) };
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[this.#random.int(choices.length)]!;
  }

  #name(step: string): string {
    this.steps.push(step);
    return `${step}-${this.steps.length}`;
  }

  /** The last windows close when the input has ended. Later steps wait longer, so that earlier ones close first. */
  #closing() {
    return { grace: this.#pick([0, 0, 3]) * this.#unitMs, closeIdleAfter: this.steps.length * HOUR_MS };
  }

  #input(hasTombstones: boolean, leastStep = 0) {
    const name = this.#name('input');
    const rows: Row<number | null>[] = [];
    const pace = this.#pick([4, 12]);
    for (let time = 100; time < 300; time += leastStep + this.#random.int(pace)) {
      const value = hasTombstones && this.#random.int(6) === 0 ? null : this.#random.int(1000);
      rows.push({ key: this.#pick(KEYS), value, timestamp: time * this.#unitMs });
    }
    this.inputs.set(name, rows);
    return { source: topic(name, serdes), rows, origins: [name] };
  }

  /** A record that both updates a table and looks it up has no result that follows from timestamps alone. */
  #reusable<T extends ModelStream | ModelTable>(all: readonly T[]): T[] {
    const taken = this.#readers.flatMap(({ origins }) => origins);
    return all.filter(({ origins }) => !origins.some((input) => taken.includes(input)));
  }

  #stream(depth: number): ModelStream {
    const earlier = this.#reusable(this.#streams);
    if (depth === 0 && earlier.length > 0 && this.#random.int(3) === 0) return this.#pick(earlier);
    const stream = depth === 0 ? this.#source() : this.#streamStep(this.#stream(depth - 1), depth - 1);
    if (stream.rows.length < 300) this.#streams.push(stream);
    return stream;
  }

  #source(): ModelStream {
    const { source, rows, origins } = this.#input(false);
    return { dsl: this.app.stream(source), rows: rows as Row[], origins };
  }

  #streamStep(stream: ModelStream, depth: number): ModelStream {
    const { dsl, rows, origins } = stream;
    const step = this.#pick('filter async async rekey rekey merge join window lookup lookup'.split(' '));
    if (step === 'join' && rows.length < 300) return this.#join(stream, this.#stream(this.#random.int(depth + 1)));
    if (step === 'window') return this.#window(stream);
    if (step === 'lookup') return this.#lookup(stream);

    const name = this.#name(step);
    if (step === 'async')
      return { ...stream, dsl: dsl.mapAsync(this.#call, { concurrency: this.#pick([1, 4]), timeout: '1000d' }) };
    if (step === 'rekey')
      return {
        dsl: dsl.selectKey(keyFor).repartition({ name, ...serdes }),
        rows: rows.map((row) => ({ ...row, key: keyFor(row.value) })),
        origins,
      };
    if (step !== 'merge') return { dsl: dsl.filter(isKept), rows: rows.filter((row) => isKept(row.value)), origins };

    const other = this.#stream(this.#random.int(depth + 1));
    return { dsl: dsl.merge(other.dsl), rows: [...rows, ...other.rows], origins: [...origins, ...other.origins] };
  }

  #join(left: ModelStream, right: ModelStream): ModelStream {
    const kind = this.#pick(['join', 'leftJoin', 'outerJoin'] as const);
    const [before, after] = [this.#pick([0, 6]) * this.#unitMs, this.#pick([2, 9]) * this.#unitMs];
    const name = this.#name(kind);
    const { grace, closeIdleAfter } = this.#closing();
    const options = { name, ...serdes, otherValue: long, within: { before, after }, grace };
    const dsl =
      kind === 'join'
        ? left.dsl.join(right.dsl, mix, options)
        : left.dsl[kind as 'outerJoin'](right.dsl, mix, { ...options, closeIdleAfter });

    const matches = (a: Row, b: Row): boolean =>
      a.key === b.key && b.timestamp >= a.timestamp - before && b.timestamp <= a.timestamp + after;
    const rows = left.rows.flatMap((a) => {
      const partners = right.rows.filter((b) => matches(a, b));
      if (partners.length === 0 && kind !== 'join') return [{ ...a, value: mix(a.value, null) }];
      return partners.map((b) => ({
        ...a,
        value: mix(a.value, b.value),
        timestamp: Math.max(a.timestamp, b.timestamp),
      }));
    });
    for (const b of kind === 'outerJoin' ? right.rows : [])
      if (!left.rows.some((a) => matches(a, b))) rows.push({ ...b, value: mix(null, b.value) });
    return { dsl, rows, origins: [...left.origins, ...right.origins] };
  }

  #window(stream: ModelStream): ModelStream {
    const kind = this.#pick(['tumbling', 'hopping', 'sliding', 'session'] as const);
    const size = this.#pick([6, 20]) * this.#unitMs;
    const name = this.#name(kind);
    const shape = { tumbling: { size }, hopping: { size, advance: size / 2 }, sliding: { sliding: size } };
    const windows: Windows = { ...(kind === 'session' ? { gap: size } : shape[kind]), ...this.#closing() };
    const isSuppressed = this.#random.int(2) === 0;

    const sums = stream.dsl
      .groupByKey(serdes)
      .windowedBy(windows as { gap: number })
      .aggregate({ name, value: long, initial: () => 0, add, merge: add, emit: isSuppressed ? 'updates' : 'final' });
    const dsl = (isSuppressed ? sums.suppress({ name: this.#name('suppress'), until: 'window-closes' }) : sums)
      .toStream()
      .map((value, { key }) => ({ key, value: value! }))
      .repartition({ name: `${name}-results`, ...serdes });

    const rows = [...Map.groupBy(stream.rows, ({ key }) => key)].flatMap(([key, all]) =>
      splitIntoWindows(kind, size, all).map((some) => ({ key, value: sum(some), timestamp: some.at(-1)!.timestamp })),
    );
    return { dsl, rows, origins: stream.origins };
  }

  #lookup(stream: ModelStream): ModelStream {
    this.#readers.push(stream);
    const table = this.#table(this.#random.int(3));
    this.#readers.pop();
    const name = this.#name('lookup');
    const read = this.#pick(table.isStored ? ['join', 'join', 'get', 'entries'] : ['join']);
    const dsl =
      read === 'join'
        ? stream.dsl.leftJoin(table.dsl, mix, { name })
        : stream.dsl.processValues({ rows: table.dsl.store }, (value, { key, rows }) => [
            mix(value, (read === 'get' ? rows.get(key) : new Map(rows.entries()).get(key)) ?? null),
          ]);

    this.hasLookup = true;
    return {
      dsl,
      rows: stream.rows.map((row) => ({ ...row, value: mix(row.value, table.at(row.timestamp).get(row.key) ?? null) })),
      origins: [...stream.origins, ...table.origins],
    };
  }

  #table(depth: number): ModelTable {
    const earlier = this.#reusable(this.#tables);
    if (depth === 0 && earlier.length > 0 && this.#random.int(this.#readers.length > 0 ? 5 : 2) === 0)
      return this.#pick(earlier);
    const built = depth === 0 ? this.#firstTable() : this.#tableStep(this.#table(depth - 1), depth - 1);
    const versions = new Map<number, ReadonlyMap<string, number>>();
    const table = { ...built, at: (timeMs: number) => getOrInsert(versions, timeMs, () => built.at(timeMs)) };
    this.#tables.push(table);
    return table;
  }

  #firstTable(): ModelTable {
    // Only a lookup gives the updates from different partitions an order.
    const kind = this.#pick(['input', 'input', 'reduce', this.#readers.length > 0 ? 'rekeyed' : 'input']);
    if (kind === 'input') return this.#inputTable();
    if (kind === 'reduce') {
      const { dsl, rows, origins } = this.#stream(this.#random.int(2));
      const at = (timeMs: number) =>
        new Map([...Map.groupBy(upTo(rows, timeMs), ({ key }) => key)].map(([key, all]) => [key, sum(all)]));
      return { dsl: dsl.groupByKey(serdes).reduce(add, { name: this.#name(kind) }), at, origins, isStored: true };
    }

    // Two updates of a key from different partitions need different timestamps to have an order.
    const { source, rows, origins } = this.#input(false, 1);
    const history = this.#history();
    const rekeyed = rows.map((row) => ({ ...row, key: keyFor(row.value!) }));
    const dsl = this.app
      .stream(source)
      .selectKey(keyFor)
      .toTable({ name: this.#name(kind), ...serdes, history });
    return { dsl, at: (timeMs) => latest(rekeyed, timeMs), origins, isStored: history === undefined };
  }

  #history(): number | undefined {
    return this.#pick([undefined, undefined, 5 * this.#unitMs]);
  }

  #inputTable(): ModelTable {
    const { source, rows, origins } = this.#input(true);
    const history = this.#history();
    const dsl = this.app.table(source, { history });
    // A call on a side branch makes the table run ahead of the steps that join it.
    if (this.#random.int(4) === 0)
      dsl.toStream().mapAsync((value) => this.#call(value ?? 0), { name: this.#name('async'), timeout: '1000d' });
    return { dsl, at: (timeMs) => latest(rows, timeMs), origins, isStored: history === undefined };
  }

  #tableStep({ dsl, at, origins }: ModelTable, depth: number): ModelTable {
    const step = this.#pick('filter join leftJoin outerJoin foreign foreign regroup regroup'.split(' '));
    const name = this.#name(`table-${step}`);
    const isStored = this.#random.int(3) === 0;
    const options = isStored ? { name, value: long } : { value: long };
    if (step === 'filter') {
      const kept = (timeMs: number) => new Map([...at(timeMs)].filter(([, value]) => isKept(value)));
      return { dsl: dsl.filter(isKept, options), at: kept, origins, isStored };
    }

    if (step === 'regroup') {
      // The offset keeps the sum of a group with rows above 0, so that the filter removes exactly the empty groups.
      const regrouped = dsl
        .groupBy((value) => ({ key: keyFor(value), value: value + 1 }), serdes)
        .reduce({ name, add, subtract: (total, value) => total - value })
        .filter((total) => total !== 0);
      const sums = (timeMs: number) =>
        new Map([...Map.groupBy(at(timeMs).values(), keyFor)].map(([key, all]) => [key, all.reduce(add, all.length)]));
      return { dsl: regrouped, at: sums, origins, isStored: false };
    }

    const other = this.#table(this.#random.int(depth + 1));
    const isForeign = step === 'foreign';
    const kind = (isForeign ? this.#pick(['join', 'leftJoin']) : step) as 'join' | 'leftJoin' | 'outerJoin';
    const joined = (timeMs: number) =>
      joinRows(kind, at(timeMs), other.at(timeMs), (key, value) => (isForeign ? keyFor(value!) : key));
    return {
      dsl: isForeign
        ? dsl[kind as 'leftJoin'](other.dsl, mix, { name, foreignKey: keyFor, value: long })
        : dsl[kind as 'outerJoin'](other.dsl, mix, options),
      at: joined,
      origins: [...origins, ...other.origins],
      isStored: isForeign || isStored,
    };
  }

  /** Joins the windows of two streams as tables. Only the last value of each window is defined. */
  #joinWindows(): Pick<ModelTable, 'dsl' | 'at'> {
    const size = 20 * this.#unitMs;
    const [kind, emit] = [
      this.#pick(['join', 'leftJoin', 'outerJoin'] as const),
      this.#pick(['updates', 'final'] as const),
    ];
    const streams = [this.#stream(this.#random.int(2)), this.#stream(this.#random.int(2))];
    const windows = { size, ...this.#closing() };
    const [left, right] = streams.map(({ dsl, rows }) => {
      const groups = Map.groupBy(rows, ({ key, timestamp }) => `${key}@${timestamp - (timestamp % size)}`);
      return {
        dsl: dsl
          .groupByKey(serdes)
          .windowedBy(windows)
          .reduce(add, { name: this.#name(`windows-${emit}`), emit }),
        rows: new Map([...groups].map(([key, all]) => [key, sum(all)])),
      };
    });

    const dsl = left!.dsl[kind as 'outerJoin'](right!.dsl, mix)
      .toStream()
      .selectKey((_, { key, start }) => `${key}@${start}`)
      .toTable({ name: this.#name(`windows-${kind}`), ...serdes });
    return { dsl, at: () => joinRows(kind, left!.rows, right!.rows, (key) => key) };
  }
}

const upTo = <Value>(rows: readonly Row<Value>[], timeMs: number) => rows.filter((row) => row.timestamp <= timeMs);

function latest(rows: readonly Row<number | null>[], timeMs: number): Map<string, number> {
  return withoutNulls(new Map(upTo(rows, timeMs).map(({ key, value }) => [key, value])));
}

function joinRows(
  kind: 'join' | 'leftJoin' | 'outerJoin',
  left: ReadonlyMap<string, number>,
  right: ReadonlyMap<string, number>,
  otherKeyOf: (key: string, value: number | undefined) => string,
): Map<string, number> {
  const rows = new Map<string, number>();
  for (const key of [...left.keys(), ...(kind === 'outerJoin' ? right.keys() : [])]) {
    const other = right.get(otherKeyOf(key, left.get(key)));
    if (other !== undefined || kind !== 'join') rows.set(key, mix(left.get(key) ?? null, other ?? null));
  }
  return rows;
}

export function withoutNulls(rows: ReadonlyMap<string, number | null>): Map<string, number> {
  return new Map([...rows].flatMap(([key, value]) => (value === null ? [] : [[key, value]])));
}

/** Returns the rows of each window of one key, oldest first. */
function splitIntoWindows(kind: string, size: number, unsorted: readonly Row[]): Row[][] {
  const rows = unsorted.toSorted((a, b) => a.timestamp - b.timestamp);
  if (kind === 'session') {
    const sessions: Row[][] = [];
    for (const [index, row] of rows.entries())
      if (index > 0 && row.timestamp - rows[index - 1]!.timestamp <= size) sessions.at(-1)!.push(row);
      else sessions.push([row]);
    return sessions;
  }

  const advance = kind === 'hopping' ? size / 2 : size;
  const startsOf = ({ timestamp }: Row): number[] => {
    const last = timestamp - (timestamp % advance);
    return kind === 'sliding' ? [timestamp - size, timestamp + 1] : [last, last + advance - size];
  };
  const length = kind === 'sliding' ? size + 1 : size;
  return [...new Set(rows.flatMap(startsOf))]
    .map((start) => rows.filter(({ timestamp }) => timestamp >= start && timestamp < start + length))
    .filter((some) => some.length > 0);
}
