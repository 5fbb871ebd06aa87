/** A set of offsets of one topic, as bitmaps. However scattered the offsets are, each takes one bit. */

const BLOCK_LENGTH = 4096;
export const BLOCK_SIZE = BLOCK_LENGTH / 8;

interface Place {
  readonly partition: number;
  readonly offset: number;
}

/** Bitmaps by their names, which have the form `PARTITION FIRST_OFFSET`. */
export type Blocks = Map<string, Uint8Array>;

const blockOf = ({ partition, offset }: Place): string => `${partition} ${offset - (offset % BLOCK_LENGTH)}`;
const byteOf = ({ offset }: Place): number => (offset % BLOCK_LENGTH) >> 3;
const bitOf = ({ offset }: Place): number => 1 << (offset % 8);

export const hasOffset = (blocks: Blocks, place: Place): boolean =>
  ((blocks.get(blockOf(place))?.[byteOf(place)] ?? 0) & bitOf(place)) !== 0;

/** Returns copies of the blocks that these places fall into, with the places added. */
export function blocksWith(blocks: Blocks, places: readonly Place[]): Blocks {
  const changed: Blocks = new Map();
  for (const place of places) {
    const name = blockOf(place);
    if (!changed.has(name)) changed.set(name, Uint8Array.from(blocks.get(name) ?? new Uint8Array(BLOCK_SIZE)));
    changed.get(name)![byteOf(place)]! |= bitOf(place);
  }
  return changed;
}
