/** Counts how many members of a group support each protocol, and runs the vote that selects the group's protocol. */
import { assert } from '@skarab/base';
import { inHashOrder } from '@skarab/base/java';
import { decrement, increment } from '../consumer/subscription-counts.ts';
import type { ClassicMember } from './classic-member.ts';
import type { MemberProtocol } from './member-protocol.ts';

/** Number of members per protocol. A protocol that a member lists twice counts once. */
export class ProtocolSupport {
  readonly #counts = new Map<string, number>();

  add(protocols: readonly MemberProtocol[]): void {
    for (const name of namesOf(protocols)) increment(this.#counts, name);
  }

  remove(protocols: readonly MemberProtocol[]): void {
    for (const name of namesOf(protocols)) decrement(this.#counts, name);
  }

  count(name: string): number {
    return this.#counts.get(name) ?? 0;
  }

  /** Returns the protocols that all members support. */
  candidates(memberCount: number): Set<string> {
    const names = [...this.#counts].filter(([, count]) => count === memberCount).map(([name]) => name);
    return new Set(names);
  }
}

function namesOf(protocols: readonly MemberProtocol[]): Set<string> {
  return new Set(protocols.map(({ name }) => name));
}

/**
 * Returns the candidate protocol with the most votes. As in JVM Kafka, a tie goes to the candidate that comes first in
 * a Java hash map.
 */
export function selectProtocol(members: Iterable<ClassicMember>, candidates: ReadonlySet<string>): string {
  const votes = new Map<string, number>();
  for (const member of members) increment(votes, member.vote(candidates));
  const names = inHashOrder([...votes.keys()]);
  const most = Math.max(...votes.values());
  const winner = names.find((name) => votes.get(name) === most);
  assert(winner !== undefined, 'no member voted for a protocol');
  return winner;
}
