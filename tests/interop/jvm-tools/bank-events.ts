/** Parses the events that java/BankOrders.java, BankProcessor.java and BankAuditor.java print, one per line. */

/** The steps of an attempt, in order. */
export type Step = 'began' | 'sent' | 'committing' | 'committed' | 'aborted';

/** Offsets by partition of orders. */
export type Offsets = ReadonlyMap<number, number>;

/** One of the two entries of an order. */
export interface Entry {
  readonly partition: number;
  readonly offset: number;
  readonly attempt: string;
  /** Total number of entries of the attempt. */
  readonly size: number;
  /** The order's partition and offset: `0-17`. */
  readonly order: string;
  readonly account: number;
  readonly amount: number;
}

export type BankEvent =
  /** The end offsets of the orders. */
  | { readonly what: 'ended'; readonly offsets: Offsets }
  | { readonly what: Step; readonly attempt: string }
  | { readonly what: 'entry'; readonly entry: Entry }
  /** The committed offsets of the orders, requested after the preceding entries were read. */
  | { readonly what: 'offsets'; readonly offsets: Offsets }
  /** The consumer has read all committed entries that existed when it received the last `offsets`. */
  | { readonly what: 'reached' };

/** Returns the bank and the event of a line; undefined for any other line. */
export function parseBankEvent(line: string): readonly [bank: string, event: BankEvent] | undefined {
  const [what = '', bank = '', ...words] = line.split(' ');

  switch (what) {
    case 'ended':
    case 'offsets':
      return [bank, { what, offsets: offsetsOf(words) }];
    case 'began':
    case 'sent':
    case 'committing':
    case 'committed':
    case 'aborted':
      return [bank, { what, attempt: words[0]! }];
    case 'entry':
      return [bank, { what, entry: entryOf(words) }];
    case 'reached':
      return [bank, { what }];
    default:
      return undefined;
  }
}

function entryOf(words: readonly string[]): Entry {
  const [partition, offset, attempt, size, order, account, amount] = words as [
    string,
    string,
    string,
    string,
    string,
    string,
    string,
  ];

  return {
    partition: Number(partition),
    offset: Number(offset),
    attempt,
    size: Number(size),
    order,
    account: Number(account),
    amount: Number(amount),
  };
}

function offsetsOf(words: readonly string[]): Offsets {
  return new Map(words.map((word) => word.split(':').map(Number) as [number, number]));
}
