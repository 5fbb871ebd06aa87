/** Parses the events that java/GroupMembers.java and java/GroupFeed.java print, one per line. */

/** An event of a member or a group. */
export interface GroupEvent {
  readonly what: string;
  readonly group: string;
  /** `-` if the event does not concern a member. */
  readonly member: string;
  /** Milliseconds since the epoch; all processes share a clock. */
  readonly atMs: number;
  readonly words: readonly string[];
}

/** Returns the event of a line; undefined for any other line. */
export function parseGroupEvent(line: string): GroupEvent | undefined {
  const [what = '', group = '', member = '', at = '', ...words] = line.split(' ');
  return /^\d{13}$/.test(at) ? { what, group, member, atMs: Number(at), words } : undefined;
}

/** Returns the end offsets or committed offsets by partition. */
export function offsetsOf({ words }: GroupEvent): Map<number, number> {
  return new Map(words.map((word) => word.split(':').map(Number) as [number, number]));
}
