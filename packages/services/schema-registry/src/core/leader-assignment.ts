/**
 * The protocol by which the nodes of a registry agree on their leader. The nodes are members of a Kafka group, and the
 * group leader names the registry's leader in its assignment. The JSON is the same as that of Confluent's nodes, so
 * both kinds of node can share a group.
 */

export interface NodeIdentity {
  readonly scheme: string;
  readonly host: string;
  readonly port: number;
  /** Whether the node may become the leader. */
  readonly isEligible: boolean;
}

export interface Leader {
  readonly memberId: string;
  readonly url: string;
}

interface GroupMember {
  readonly memberId: string;
  readonly metadata: Uint8Array;
}

interface IdentityJson {
  readonly version: number;
  readonly host: string;
  readonly port: number;
  readonly master_eligibility: boolean;
  readonly scheme: string;
}

interface AssignmentJson {
  readonly version: number;
  readonly error: number;
  readonly master: string | null;
  readonly master_identity: IdentityJson | null;
}

const VERSION = 1;

export function encodeIdentity({ scheme, host, port, isEligible }: NodeIdentity): Uint8Array {
  return encode({ version: VERSION, host, port, master_eligibility: isEligible, scheme } satisfies IdentityJson);
}

/** Chooses the eligible node whose URL sorts first, and returns the assignment that every member gets. */
export function assignLeader(members: readonly GroupMember[]): Uint8Array {
  const candidates = members.flatMap(({ memberId, metadata }) => {
    const identity = decode<IdentityJson>(metadata);
    return identity?.master_eligibility === true ? [{ memberId, identity, url: urlOf(identity) }] : [];
  });
  const [leader] = candidates.sort((a, b) => (a.url < b.url ? -1 : 1));
  const master = leader?.memberId ?? null;
  const assignment: AssignmentJson = { version: VERSION, error: 0, master, master_identity: leader?.identity ?? null };
  return encode(assignment);
}

/** Returns the leader that an assignment names, or undefined if no node is eligible. */
export function decodeAssignment(bytes: Uint8Array): Leader | undefined {
  const assignment = decode<AssignmentJson>(bytes);
  const identity = assignment?.master_identity;
  return assignment?.master && identity ? { memberId: assignment.master, url: urlOf(identity) } : undefined;
}

function urlOf({ scheme, host, port }: IdentityJson): string {
  return `${scheme}://${host.includes(':') ? `[${host}]` : host}:${port}`;
}

function encode(value: unknown): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(value));
}

/** Parses another member's JSON. Returns undefined if it is malformed. */
function decode<Json>(bytes: Uint8Array): Json | undefined {
  try {
    return JSON.parse(new TextDecoder().decode(bytes)) as Json;
  } catch {
    return undefined;
  }
}
