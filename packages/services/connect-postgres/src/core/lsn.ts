/** Positions in PostgreSQL's write-ahead log (WAL). */

/** A log sequence number: the number of bytes in the WAL before a place. */
export type Lsn = bigint;

/** Reads a text such as `16/B374D848`. */
export function parseLsn(text: string): Lsn {
  const [high, low] = text.split('/');
  return (BigInt(`0x${high}`) << 32n) | BigInt(`0x${low}`);
}

/** Prints a position as PostgreSQL does. */
export function lsnToText(lsn: Lsn): string {
  return `${(lsn >> 32n).toString(16)}/${(lsn & 0xffffffffn).toString(16)}`.toUpperCase();
}
