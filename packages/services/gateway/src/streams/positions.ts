/**
 * A stream's position in all partitions of a topic: the next offset to read, indexed by partition.
 *
 * As a string, `16.7.9` means offset 16 in partition 0, 7 in partition 1 and 9 in partition 2. Partitions that were
 * added later are read from their start.
 */
export type Positions = readonly number[];

const MAX_LENGTH = 100_000;

export function positionsToText(positions: Positions): string {
  return positions.join('.');
}

/** Returns undefined if the text is not a valid list of positions. */
export function positionsFromText(text: string): number[] | undefined {
  if (text.length > MAX_LENGTH || !/^\d{1,15}(\.\d{1,15})*$/.test(text)) return undefined;
  return text.split('.').map(Number);
}
