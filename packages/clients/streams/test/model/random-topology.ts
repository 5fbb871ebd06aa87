/**
 * Builds a random topology together with its batch model. Each step is applied twice: to the DSL, and to the plain
 * array or map of all its input. The model knows nothing of partitions, caches, commits or the order of arrival.
 */
import type { Random } from '@skarab/base';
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
  /** Whether the records are in the order of time, or a repartition has mixed them, or a join emits some later. */
  readonly order: (typeof ORDERS)[number];
}

interface ModelTable {
  readonly dsl: Table<string, number>;
  readonly rows: ReadonlyMap<string, number>;
}

const ORDERS = ['kept', 'delayed', 'mixed'] as const;
const worstOrder = (...all: ModelStream['order'][]) => ORDERS.findLast((order) => all.includes(order))!;
const serdes = { key: text, value: long };
const KEYS = [...'abcdef'];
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
  survivesRestarts = true;
  readonly #random: Random;
  readonly #call: (value: number) => PromiseLike<number>;
  /** The milliseconds in one unit of time. Large units exceed the margins that stores keep. */
  readonly #unitMs: number;
  readonly #streams: ModelStream[] = [];
  readonly #tables: ModelTable[] = [];

  /** `call` must resolve to its argument. */
  constructor(random: Random, call: (value: number) => PromiseLike<number>) {
    this.#random = random;
    this.#call = call;
    this.#unitMs = this.#pick([1, 1000]);
    const [stream, table] = [this.#stream(1 + random.int(4)), this.#table(random.int(4))];
    stream.dsl.to(topic('stream', serdes));
    table.dsl.to(topic('table', serdes));
    this.expected = { stream: stream.rows, table: table.rows };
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

  #input(hasTombstones: boolean) {
    const name = this.#name('input');
    const rows: Row<number | null>[] = [];
    const pace = this.#pick([4, 12]);
    for (let time = 100; time < 300; time += this.#random.int(pace)) {
      const value = hasTombstones && this.#random.int(6) === 0 ? null : this.#random.int(1000);
      rows.push({ key: this.#pick(KEYS), value, timestamp: time * this.#unitMs });
    }
    this.inputs.set(name, rows);
    return { source: topic(name, serdes), rows };
  }

  #stream(depth: number): ModelStream {
    if (depth === 0 && this.#streams.length > 0 && this.#random.int(3) === 0) return this.#pick(this.#streams);
    const stream = depth === 0 ? this.#source() : this.#streamStep(this.#stream(depth - 1), depth - 1);
    if (stream.rows.length < 300) this.#streams.push(stream);
    return stream;
  }

  #source(): ModelStream {
    const { source, rows } = this.#input(false);
    return { dsl: this.app.stream(source), rows: rows as Row[], order: 'kept' };
  }

  #streamStep(stream: ModelStream, depth: number): ModelStream {
    const { dsl, rows, order } = stream;
    const step = this.#pick(['filter', 'async', 'async', 'rekey', 'rekey', 'merge', 'join', 'window', 'lookup']);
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
        order: 'mixed',
      };
    if (step !== 'merge') return { dsl: dsl.filter(isKept), rows: rows.filter((row) => isKept(row.value)), order };

    const other = this.#stream(this.#random.int(depth + 1));
    return { dsl: dsl.merge(other.dsl), rows: [...rows, ...other.rows], order: worstOrder(order, other.order) };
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
    return { dsl, rows, order: worstOrder(kind === 'join' ? 'kept' : 'delayed', left.order, right.order) };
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
    return { dsl, rows, order: 'mixed' };
  }

  #lookup(stream: ModelStream): ModelStream {
    const { source, rows: updates } = this.#input(true);
    // Behind a repartition, a table without a history keeps its earlier values only in memory.
    const isVersioned = stream.order === 'delayed' || this.#random.int(2) === 0;
    this.survivesRestarts &&= isVersioned || stream.order === 'kept';
    const table = this.app.table(source, isVersioned ? { history: 5 * this.#unitMs } : {});
    const valueAt = ({ key, timestamp }: Row) =>
      updates.findLast((update) => update.key === key && update.timestamp <= timestamp)?.value ?? null;
    this.hasLookup = true;
    return {
      ...stream,
      dsl: stream.dsl.leftJoin(table, mix, { name: this.#name('lookup') }),
      rows: stream.rows.map((row) => ({ ...row, value: mix(row.value, valueAt(row)) })),
    };
  }

  #table(depth: number): ModelTable {
    if (depth === 0 && this.#tables.length > 0 && this.#random.int(2) === 0) return this.#pick(this.#tables);
    const table = depth === 0 ? this.#firstTable() : this.#tableStep(this.#table(depth - 1), depth - 1);
    this.#tables.push(table);
    return table;
  }

  #firstTable(): ModelTable {
    if (this.#random.int(3) === 0) {
      const { dsl, rows } = this.#stream(this.#random.int(2));
      return {
        dsl: dsl.groupByKey(serdes).reduce(add, { name: this.#name('reduce') }),
        rows: new Map([...Map.groupBy(rows, ({ key }) => key)].map(([key, all]) => [key, sum(all)])),
      };
    }

    const { source, rows } = this.#input(true);
    const dsl = this.app.table(source);
    // A call on a side branch makes the table run ahead of the steps that join it.
    if (this.#random.int(4) === 0)
      dsl.toStream().mapAsync((value) => this.#call(value ?? 0), { name: this.#name('async'), timeout: '1000d' });
    return { dsl, rows: withoutNulls(new Map(rows.map(({ key, value }) => [key, value]))) };
  }

  #tableStep({ dsl, rows }: ModelTable, depth: number): ModelTable {
    const step = this.#pick(['filter', 'join', 'leftJoin', 'outerJoin', 'foreign', 'regroup', 'regroup'] as const);
    const name = this.#name(`table-${step}`);
    const options = this.#random.int(4) === 0 ? { name, value: long } : { value: long };
    if (step === 'filter')
      return { dsl: dsl.filter(isKept, options), rows: new Map([...rows].filter(([, value]) => isKept(value))) };

    if (step === 'regroup') {
      const groups = Map.groupBy(rows.values(), keyFor);
      // The offset keeps the sum of a group with rows above 0, so that the filter removes exactly the empty groups.
      const regrouped = dsl
        .groupBy((value) => ({ key: keyFor(value), value: value + 1 }), serdes)
        .reduce({ name, add, subtract: (total, value) => total - value })
        .filter((total) => total !== 0);
      return { dsl: regrouped, rows: new Map([...groups].map(([key, all]) => [key, all.reduce(add, all.length)])) };
    }

    const other = this.#table(this.#random.int(depth + 1));
    if (step === 'foreign')
      return {
        dsl: dsl.leftJoin(other.dsl, mix, { name, foreignKey: keyFor, value: long }),
        rows: new Map([...rows].map(([key, value]) => [key, mix(value, other.rows.get(keyFor(value)) ?? null)])),
      };

    const exists = (key: string): boolean =>
      step === 'outerJoin'
        ? rows.has(key) || other.rows.has(key)
        : rows.has(key) && (step !== 'join' || other.rows.has(key));
    return {
      dsl: dsl[step as 'outerJoin'](other.dsl, mix, options),
      rows: new Map(KEYS.filter(exists).map((key) => [key, mix(rows.get(key) ?? null, other.rows.get(key) ?? null)])),
    };
  }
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
