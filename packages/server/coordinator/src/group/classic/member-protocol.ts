/**
 * The protocols that a member of the classic protocol supports.
 */
import { Buffer } from 'node:buffer';

/** A protocol's name, and the metadata that the member sends to the group's leader for that protocol. */
export interface MemberProtocol {
  readonly name: string;
  readonly metadata: Uint8Array;
}

/**
 * Returns a deep copy of protocols, so that the group does not keep a reference to the buffer of a request or record.
 */
export function copyProtocols(protocols: readonly MemberProtocol[]): MemberProtocol[] {
  return protocols.map(({ name, metadata }) => ({ name, metadata: Uint8Array.from(metadata) }));
}

/** Whether two lists have the same protocols with the same metadata, in the same order. */
export function areSameProtocols(a: readonly MemberProtocol[], b: readonly MemberProtocol[]): boolean {
  if (a.length !== b.length) return false;
  return a.every(({ name, metadata }, index) => {
    const other = b[index]!;
    return other.name === name && Buffer.compare(other.metadata, metadata) === 0;
  });
}
