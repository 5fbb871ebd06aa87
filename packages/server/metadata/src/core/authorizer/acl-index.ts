/**
 * The ACLs of an image, indexed by resource name and by prefix.
 */
import { getOrInsert } from '@skarab/base';
import { canonicalAddress } from '@skarab/security';
import type { AclsImage, StandardAcl } from '../image/acls-image.ts';
import { type AddressRange, isRangeNotation, parseAddressRange, rangeIncludes } from './address-range.ts';

/** The wildcard. As a resource name it matches all resources of a type, and as a host it matches all hosts. */
export const WILDCARD = '*';
const PREFIXED = 4;

interface TypeEntries {
  readonly all: StandardAcl[];
  readonly byName: Map<string, StandardAcl[]>;
  readonly prefixed: Map<string, StandardAcl[]>;
  /**
   * The distinct lengths of the prefixes in prefixed ACLs. Matching a resource name takes one lookup per distinct
   * length, no matter how many prefixes there are.
   */
  readonly prefixLengths: Set<number>;
}

export class AclIndex {
  /** The indexed image. */
  readonly image: AclsImage;
  readonly #byType = new Map<number, TypeEntries>();
  /** The valid ranges among the hosts. An invalid one may have been stored before Kafka 4.4, and matches nobody. */
  readonly #ranges = new Map<string, AddressRange>();

  constructor(image: AclsImage) {
    this.image = image;
    for (const acl of image.acls.values()) {
      const entries = this.#entriesOf(acl.resourceType);
      entries.all.push(acl);
      if (acl.patternType === PREFIXED) entries.prefixLengths.add(acl.resourceName.length);
      const byName = acl.patternType === PREFIXED ? entries.prefixed : entries.byName;
      getOrInsert(byName, acl.resourceName, () => []).push(acl);
      const range = isRangeNotation(acl.host) ? parseAddressRange(acl.host) : undefined;
      if (typeof range === 'object') this.#ranges.set(acl.host, range);
    }
  }

  /** Whether the host of an indexed ACL applies to a client's address. */
  matchesHost({ host }: StandardAcl, address: string): boolean {
    if (host === WILDCARD || host === address) return true;
    const range = this.#ranges.get(host);
    return range === undefined ? canonicalAddress(host) === address : rangeIncludes(range, address);
  }

  /** Returns the ACLs for all resources of a type. */
  ofType(resourceType: number): readonly StandardAcl[] {
    return this.#byType.get(resourceType)?.all ?? [];
  }

  /** Returns the ACLs that match a resource, by literal name, wildcard or prefix. */
  *about(resourceType: number, name: string): Generator<StandardAcl> {
    const entries = this.#byType.get(resourceType);
    if (entries === undefined) return;
    yield* entries.byName.get(name) ?? [];
    if (name !== WILDCARD) yield* entries.byName.get(WILDCARD) ?? [];
    for (const length of entries.prefixLengths) {
      const acls = length <= name.length ? entries.prefixed.get(name.slice(0, length)) : undefined;
      if (acls !== undefined) yield* acls;
    }
  }

  #entriesOf(resourceType: number): TypeEntries {
    return getOrInsert(this.#byType, resourceType, () => ({
      all: [],
      byName: new Map(),
      prefixed: new Map(),
      prefixLengths: new Set(),
    }));
  }
}
