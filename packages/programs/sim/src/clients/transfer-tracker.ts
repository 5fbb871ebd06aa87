/**
 * Tracks all transactions, and checks what read_committed consumers see of them.
 *
 * Each transaction advances a processor from one input position to another. The committed transactions must cover the
 * input without gaps or overlaps, so that every input record is processed exactly once.
 */
import assert from 'node:assert/strict';

/**
 * A transaction of a processor. Its records must be invisible until its commit is requested. If the commit request gets
 * no response, the transaction may or may not be committed.
 */
export interface Transaction {
  readonly id: number;
  /** Name of the input. */
  readonly input: string;
  readonly from: number;
  readonly to: number;
  /** The written records with their partitions. */
  readonly written: string[];
  outcome: 'not committed' | 'committed or not' | 'committed';
}

export class TransferTracker {
  readonly #transactions: Transaction[] = [];
  /** Records that consumers have seen. */
  readonly #shown = new Set<string>();
  readonly #shownTransactions = new Set<number>();

  get committed(): number {
    return this.#transactions.filter(({ outcome }) => outcome === 'committed').length;
  }

  /** Starts a transaction. */
  begin(input: string, from: number, to: number): Transaction {
    const id = this.#transactions.length;
    const transaction: Transaction = { id, input, from, to, written: [], outcome: 'not committed' };
    this.#transactions.push(transaction);
    return transaction;
  }

  /** Returns the end position of the last committed transaction of an input. */
  committedEnd(input: string): number {
    const isCommitted = ({ id, outcome }: Transaction): boolean =>
      outcome === 'committed' || this.#shownTransactions.has(id);
    const last = this.#transactions.findLast((at) => at.input === input && isCommitted(at));
    return last?.to ?? 0;
  }

  /**
   * Called when a new processor has fetched its position.
   *
   * @throws AssertionError if the position is before `atLeast`.
   * @throws AssertionError if no transaction ends at the position.
   */
  foundPosition(input: string, position: number, atLeast: number): void {
    assert.ok(position >= atLeast, `${input}: ${atLeast} was committed, but the position is ${position}`);
    const isKnown = this.#transactions.some(
      (at) => at.input === input && at.to === position && at.outcome !== 'not committed',
    );
    assert.ok(isKnown || position === 0, `${input}: the position is ${position}, which was never committed`);
  }

  /**
   * Called when a consumer has seen a record.
   *
   * @throws AssertionError if the record must not be visible.
   */
  show(where: string, value: string): void {
    const text = `${where}: ${value}`;
    const transaction = this.#transactions[Number(value.slice(0, value.indexOf(' ')))];
    if (!transaction?.written.includes(text)) assert.fail(`${text}: never written`);
    assert.notEqual(transaction.outcome, 'not committed', `${text}: visible, but not committed`);
    assert.ok(!this.#shown.has(text), `${text}: seen twice`);
    this.#shown.add(text);
    this.#shownTransactions.add(transaction.id);
  }

  /**
   * Called at the end, after consumers have read everything. `last` is the last offset of each input.
   *
   * @throws AssertionError
   */
  check(last: ReadonlyMap<string, number>): void {
    const position = new Map<string, number>();
    for (const { id, input, from, to, written, outcome } of this.#transactions) {
      const isShown = this.#shownTransactions.has(id);
      if (outcome === 'committed') assert.ok(isShown, `transaction ${id} was committed, but is not visible`);
      if (!isShown) continue;
      for (const text of written)
        assert.ok(this.#shown.has(text), `transaction ${id} is incomplete: ${text} is missing`);
      assert.equal(
        from,
        position.get(input) ?? 0,
        `transaction ${id} of ${input} starts at the end of the previous one`,
      );
      position.set(input, to);
    }

    for (const [input, offset] of last)
      assert.ok(
        (position.get(input) ?? 0) > offset,
        `${input}: ${offset} was not processed; the position is ${position.get(input)}`,
      );
  }
}
