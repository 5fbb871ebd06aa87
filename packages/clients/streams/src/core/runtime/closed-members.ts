/**
 * Keeps the assignment of a streams group while all its members restart.
 *
 * Members do not tell the coordinator what is on their disks. It remembers who had a task only while that member is in
 * the group. So a member with local state does not leave when it closes. It tags itself as closed instead, and:
 *
 * - If other members keep running, they see the tag and remove the closed member, to take over its tasks.
 * - If all members close, nobody removes them. Each process that returns within the session timeout has the same member
 *   ID, and gets its old tasks. It waits for those members that were already closed when it came back.
 * - A process that was not in the group removes all closed members, because they have probably been replaced.
 */
import type { StreamsGroupDescribeResponse } from '@skarab/protocol';

export type DescribedGroupMember = StreamsGroupDescribeResponse['groups'][number]['members'][number];

export const CLOSED_TAG = 'skarab.closed';

/** Returns the tags of a closed member. The epoch distinguishes one close from the next. */
export function closedTags(epoch: number): { key: string; value: string }[] {
  return [{ key: CLOSED_TAG, value: String(epoch) }];
}

function closureOf({ memberId, clientTags }: DescribedGroupMember): string | undefined {
  const tag = clientTags.find(({ key }) => key === CLOSED_TAG);
  return tag && `${memberId} ${tag.value}`;
}

export function isClosed(member: DescribedGroupMember): boolean {
  return closureOf(member) !== undefined;
}

export class ClosedMembers {
  readonly #memberId: string;
  /** The closures that this member waits for. Undefined until it has seen the group. */
  #awaited: ReadonlySet<string | undefined> | undefined;

  constructor(memberId: string) {
    this.#memberId = memberId;
  }

  /** Sorts the other closed members of the group. The first call must describe the group before this member joins. */
  sort(members: readonly DescribedGroupMember[]): { removed: string[]; awaitedCount: number } {
    const others = members.filter((member) => member.memberId !== this.#memberId);
    const closed = others.filter(isClosed);
    this.#awaited ??= new Set(others.length < members.length ? closed.map(closureOf) : []);
    const removed = closed.filter((member) => !this.#awaited!.has(closureOf(member))).map(({ memberId }) => memberId);
    return { removed, awaitedCount: closed.length - removed.length };
  }
}
