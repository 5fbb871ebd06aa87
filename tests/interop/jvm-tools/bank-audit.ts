/**
 * Checks the history of a bank: the steps that its processors report, and the entries and offsets that a consumer of
 * committed data reads.
 *
 * The markers of a transaction are written partition by partition, so that a consumer may see some entries of an
 * attempt before the others. An attempt is incomplete only if entries are missing after the consumer has reached the
 * end offsets at that time (`reached` in BankEvent). Committed offsets that were read in between must lie after every
 * order whose entry was seen before, and all orders before them must have their entries.
 */
import type { BankEvent, Entry, Offsets, Step } from './bank-events.ts';

/** Steps before the commit request. */
const OPEN: ReadonlySet<Step> = new Set(['began', 'sent']);

interface Attempt {
  readonly name: string;
  readonly size: number;
  /** Amounts by order. */
  readonly orders: Map<string, number[]>;
  entries: number;
}

/** The state when committed offsets were read. */
interface Look {
  readonly offsets: Offsets;
  /** Attempts with missing entries. */
  readonly open: readonly Attempt[];
}

/** The executed orders of a partition. */
interface Progress {
  /** All orders before this offset belong to complete attempts. */
  end: number;
  /** Orders of complete attempts after `end`. */
  readonly beyond: Set<number>;
  /** The offset after the last order that has an entry. */
  seenEnd: number;
}

export class BankAudit {
  /** Number of completed comparisons of offsets and entries. */
  looks = 0;
  /** Number of entries that were read. */
  entries = 0;
  readonly #violations = new Set<string>();
  readonly #attempts = new Map<string, Attempt>();
  /** Attempts with missing entries. */
  readonly #open = new Set<Attempt>();
  readonly #steps = new Map<string, Step>();
  /** The attempt that executed each order. */
  readonly #executedBy = new Map<string, string>();
  readonly #progress = new Map<number, Progress>();
  readonly #balances = new Map<number, number>();
  readonly #nextOffsets = new Map<number, number>();
  #committed: Offsets = new Map();
  /** The offsets of the last completed look. */
  #reached: Offsets = new Map();
  #look: Look | undefined;
  #ends: Offsets | undefined;

  /** Distinct violations so far. */
  get violations(): string[] {
    return [...this.#violations];
  }

  take(event: BankEvent): void {
    switch (event.what) {
      case 'entry':
        this.#addEntry(event.entry);
        break;
      case 'offsets':
        this.#beginLook(event.offsets);
        break;
      case 'reached':
        this.#endLook();
        break;
      case 'ended':
        this.#ends = event.offsets;
        break;
      default:
        this.#steps.set(event.attempt, event.what);
    }
  }

  /** True if all orders are executed and committed, and the consumer has read all entries. */
  get isDone(): boolean {
    const ends = [...(this.#ends ?? [])];
    const isThere = ([at, end]: [number, number]) => this.#reached.get(at) === end && this.#of(at).end === end;
    return this.#ends !== undefined && ends.every(isThere);
  }

  /** Number of executed orders. */
  get orders(): number {
    return this.#executedBy.size;
  }

  /** Number of attempts whose last reported step is this one. */
  countOf(step: Step): number {
    return this.#steps.values().reduce((count, last) => count + Number(last === step), 0);
  }

  /** Returns all violations, including those that can only be detected after all processes have ended. */
  judge(): string[] {
    const found = this.violations;
    for (const [name, step] of this.#steps) {
      const attempt = this.#attempts.get(name);
      if (attempt === undefined && step === 'committed') found.push(`${name} was committed, but has no entries`);
      if (attempt !== undefined && step === 'aborted') found.push(`${name} was aborted, but has entries`);
      if (attempt !== undefined && OPEN.has(step)) found.push(`${name} was not committed, but has entries`);
    }

    for (const name of this.#attempts.keys())
      if (!this.#steps.has(name)) found.push(`${name} was never started, but has entries`);
    for (const attempt of this.#open) found.push(incomplete(attempt));
    for (const [at, end] of this.#ends ?? []) {
      const { end: executed, seenEnd } = this.#of(at);
      if (executed !== end || seenEnd !== end)
        found.push(`partition ${at} has ${end} orders, but ${executed} are executed`);
      if (this.#committed.get(at) !== end)
        found.push(`partition ${at} has ${end} orders, but the committed offset is ${this.#committed.get(at)}`);
    }

    return found;
  }

  #addEntry(entry: Entry): void {
    const { partition, offset, attempt: name, size, order, account, amount } = entry;
    const next = this.#nextOffsets.get(partition) ?? 0;
    if (offset < next) this.#violate(`entry ${partition}-${offset} is read after offset ${next - 1}`);
    this.#nextOffsets.set(partition, offset + 1);
    const attempt = this.#attempts.get(name) ?? { name, size, orders: new Map(), entries: 0 };
    this.#attempts.set(name, attempt);
    this.#open.add(attempt);

    const executedBy = this.#executedBy.get(order) ?? name;
    if (executedBy !== name) this.#violate(`order ${order} is executed by ${executedBy} and ${name}`);
    this.#executedBy.set(order, executedBy);
    const amounts = attempt.orders.get(order) ?? [];
    attempt.orders.set(order, [...amounts, amount]);
    attempt.entries++;
    this.entries++;
    this.#balances.set(account, (this.#balances.get(account) ?? 0) + amount);

    const [at, place] = placeOf(order);
    const progress = this.#of(at);
    progress.seenEnd = Math.max(progress.seenEnd, place + 1);
    if (attempt.entries === size) this.#complete(attempt);
    if (attempt.entries > size) this.#violate(`${name} has more than ${size} entries`);
  }

  #complete(attempt: Attempt): void {
    this.#open.delete(attempt);
    for (const [order, amounts] of attempt.orders) {
      const sum = amounts.reduce((total, amount) => total + amount, 0);
      if (amounts.length !== 2 || sum !== 0)
        this.#violate(`order ${order} of ${attempt.name} has the amounts ${amounts.join(', ')}`);
      const [at, place] = placeOf(order);
      const progress = this.#of(at);
      progress.beyond.add(place);
      while (progress.beyond.delete(progress.end)) progress.end++;
    }
  }

  #beginLook(offsets: Offsets): void {
    for (const [at, offset] of offsets) {
      const before = this.#committed.get(at) ?? 0;
      if (offset < before)
        this.#violate(`the committed offset of partition ${at} decreased from ${before} to ${offset}`);
      const { seenEnd } = this.#of(at);
      if (offset < seenEnd)
        this.#violate(`order ${at}-${seenEnd - 1} is executed, but the committed offset is ${offset}`);
    }
    this.#committed = new Map([...this.#committed, ...offsets]);
    this.#look = { offsets, open: [...this.#open] };
  }

  #endLook(): void {
    const { offsets, open } = this.#look!;
    this.#look = undefined;
    this.#reached = offsets;
    this.looks++;
    for (const attempt of open) if (this.#open.has(attempt)) this.#violate(incomplete(attempt));
    for (const [at, offset] of offsets) {
      const { end } = this.#of(at);
      if (end < offset)
        this.#violate(`offset ${offset} of partition ${at} is committed, but order ${at}-${end} is not executed`);
    }
    this.#expectSum();
  }

  /** The sum over all accounts is 0, not counting incomplete attempts. */
  #expectSum(): void {
    let sum = this.#balances.values().reduce((total, balance) => total + balance, 0);
    for (const { orders } of this.#open) for (const amount of [...orders.values()].flat()) sum -= amount;
    if (sum !== 0) this.#violate(`the sum of all accounts has changed by ${sum}`);
  }

  #of(at: number): Progress {
    const known = this.#progress.get(at) ?? { end: 0, beyond: new Set(), seenEnd: 0 };
    this.#progress.set(at, known);
    return known;
  }

  #violate(text: string): void {
    this.#violations.add(text);
  }
}

function incomplete({ name, entries, size }: Attempt): string {
  return `${name} is incomplete: ${entries} of ${size} entries`;
}

function placeOf(order: string): [partition: number, offset: number] {
  const [at, place] = order.split('-').map(Number);
  return [at!, place!];
}
