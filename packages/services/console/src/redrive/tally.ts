/** Counts the letters of a redrive. It stays small, however many letters and reasons there are. */
import type { LetterGroup, RedriveProgress, RejectedLetter } from '../api/redrive.ts';

const MAX_GROUPS = 50;
const MAX_LISTED_REJECTIONS = 50;

export const nameOfGroup = ({ topic, reason }: Omit<LetterGroup, 'count'>): string => JSON.stringify([topic, reason]);

export class Tally {
  readonly counts = { sent: 0, scanned: 0, total: 0, sentBefore: 0, withoutPartition: 0, rejectedCount: 0 };
  readonly #targets = new Map<string, number>();
  readonly #groups = new Map<string, LetterGroup>();
  readonly #rejected: RejectedLetter[] = [];

  get summary(): Omit<RedriveProgress, 'type' | 'until' | 'unread' | 'withheld'> {
    return {
      ...this.counts,
      targets: Array.from(this.#targets, ([topic, count]) => ({ topic, count })),
      groups: [...this.#groups.values()].sort((a, b) => b.count - a.count),
      rejected: this.#rejected,
    };
  }

  add(topic: string, reason: string, hasPartition: boolean): void {
    const isListed = this.#groups.size < MAX_GROUPS || this.#groups.has(nameOfGroup({ topic, reason }));
    const group = { topic, reason: isListed ? reason : null };
    this.#groups.set(nameOfGroup(group), { ...group, count: (this.#groups.get(nameOfGroup(group))?.count ?? 0) + 1 });
    this.#targets.set(topic, (this.#targets.get(topic) ?? 0) + 1);
    if (!hasPartition) this.counts.withoutPartition++;
  }

  reject({ partition, offset }: Omit<RejectedLetter, 'reason'>, reason: string): void {
    if (this.counts.rejectedCount++ < MAX_LISTED_REJECTIONS) this.#rejected.push({ partition, offset, reason });
  }
}
