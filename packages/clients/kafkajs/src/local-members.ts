/**
 * Tracks the running consumers of one `Kafka` object, so that its producers can commit their offsets in transactions.
 */
import type { GroupMetadata, OffsetToCommit } from '@skarab/client';

export interface LocalMember {
  readonly membership: GroupMetadata | undefined;
  /** Called when a transaction has committed offsets of the group. */
  onCommitted(offsets: readonly OffsetToCommit[]): void;
}

export class LocalMembers {
  readonly #members = new Set<LocalMember>();

  add(member: LocalMember): void {
    this.#members.add(member);
  }

  delete(member: LocalMember): void {
    this.#members.delete(member);
  }

  /**
   * Returns the group membership to send with a transaction's offsets. The coordinator uses it to reject the offsets of
   * a former member.
   *
   * If several local consumers are in the group, it is unknown which of them has read the transaction's input. The
   * result then has only the group's ID.
   */
  membershipOf(groupId: string): GroupMetadata {
    const members = this.#of(groupId);
    return (members.length === 1 ? members[0]!.membership : undefined) ?? { groupId };
  }

  onCommitted(groupId: string, offsets: readonly OffsetToCommit[]): void {
    for (const member of this.#of(groupId)) member.onCommitted(offsets);
  }

  #of(groupId: string): LocalMember[] {
    return [...this.#members].filter(({ membership }) => membership?.groupId === groupId);
  }
}
