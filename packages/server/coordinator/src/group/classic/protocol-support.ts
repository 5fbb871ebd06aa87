/**
 * Counts how many members of a group support each protocol, and holds the vote for the one they use.
 */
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

/** Returns the candidate with the most votes. A tie goes to the first one in a Java hash map, as on the JVM. */
export function selectProtocol(members: Iterable<ClassicMember>, candidates: ReadonlySet<string>): string {
  const votes = new Map<string, number>();
  for (const member of members) increment(votes, member.vote(candidates));
  const names = inHashOrder([...votes.keys()]);
  const most = Math.max(...votes.values());
  const winner = names.find((name) => votes.get(name) === most);
  assert(winner !== undefined, 'no member voted for a protocol');
  return winner;
}
