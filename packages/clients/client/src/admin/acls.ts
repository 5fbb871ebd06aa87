/**
 * Access control lists.
 */
import {
  createAclsApi,
  type DeleteAclsFilter,
  type DeleteAclsMatchingAcl,
  deleteAclsApi,
  describeAclsApi,
  newDescribeAclsRequest,
} from '@skarab/protocol';
import { type AclOperation, aclNames, type ResourceType } from '@skarab/security';
import type { AdminCluster } from './admin-cluster.ts';
import type { Outcomes } from './outcomes.ts';
import { errorIn } from './response-errors.ts';

export type { ResourceType } from '@skarab/security';

/** An operation that a principal is authorized to perform on a resource. */
export type AuthorizedOperation = AclOperation;

/** The resources that an ACL applies to: a type, and a name or a prefix of names. */
export interface AclResource {
  /** The kind of resource, such as TOPIC or GROUP. */
  readonly resourceType: ResourceType;
  /** `*` stands for all resources of the type. */
  readonly resourceName: string;
  /** With PREFIXED, the ACL applies to all resources whose names start with `resourceName`. Default: LITERAL. */
  readonly patternType?: 'LITERAL' | 'PREFIXED' | undefined;
}

/** An ACL to create. It allows or forbids a principal to perform one operation on a resource. */
export interface Acl extends AclResource {
  /** The principal, such as `User:alice`. `User:*` stands for all users. */
  readonly principal: string;
  /** The IP address from which the principal connects. Default: `*`, all hosts. */
  readonly host?: string | undefined;
  /** What the principal may or may not do, such as READ. ALL stands for every operation. */
  readonly operation: AclOperation | 'ALL';
  /** Default: ALLOW. */
  readonly permissionType?: 'ALLOW' | 'DENY' | undefined;
}

/** An ACL that exists, with all its fields. */
export type AclBinding = { readonly [Field in keyof Acl]-?: Exclude<Acl[Field], undefined> };

/** Selects the ACLs to describe or delete. A field that is omitted matches every ACL. */
export interface AclFilter {
  /** Matches the ACLs for this kind of resource, such as TOPIC. */
  readonly resourceType?: ResourceType | undefined;
  /** Matches the ACLs whose pattern has exactly this name, unless `patternType` is MATCH. */
  readonly resourceName?: string | undefined;
  /**
   * The pattern type to match. With MATCH, the filter finds every ACL that applies to `resourceName`, including
   * prefixed and wildcard ACLs.
   */
  readonly patternType?: 'LITERAL' | 'PREFIXED' | 'MATCH' | undefined;
  /** Matches the ACLs that name exactly this principal, such as `User:alice`. */
  readonly principal?: string | undefined;
  /** Matches the ACLs that name exactly this IP address, or `*`. */
  readonly host?: string | undefined;
  /** Matches the ACLs that name exactly this operation. ALL matches only ACLs that were created with ALL. */
  readonly operation?: AclOperation | 'ALL' | undefined;
  /** Matches only the ACLs that allow, or only those that deny. */
  readonly permissionType?: 'ALLOW' | 'DENY' | undefined;
}

const { RESOURCE_TYPES, PATTERN_TYPES, OPERATIONS, PERMISSION_TYPES } = aclNames;
const ANY = 'ANY';

/**
 * Decodes a bit set of authorized operations into their names. Returns undefined if the broker did not report the set.
 */
export function authorizedOperations(bits: number): AuthorizedOperation[] | undefined {
  // Brokers send the lowest int32 when they omit the field.
  if (bits === -0x80000000) return undefined;
  return OPERATIONS.filter((_, operation) => ((bits >> operation) & 1) === 1) as AuthorizedOperation[];
}

/**
 * Returns the ACLs that match the filter.
 *
 * @throws ApiError
 * @throws TransportError
 */
export async function describeAcls(access: AdminCluster, filter: AclFilter = {}): Promise<AclBinding[]> {
  const response = await access.call(describeAclsApi, newDescribeAclsRequest(filterFields(filter)));
  return response.resources.flatMap((resource) => resource.acls.map((acl) => aclOf({ ...resource, ...acl })));
}

/** Creates ACLs. Each outcome is keyed by the ACL's description from `aclText`. */
export async function createAcls(access: AdminCluster, acls: readonly Acl[]): Promise<Outcomes<true>> {
  const creations = acls.map((acl) => ({
    resourceType: RESOURCE_TYPES.indexOf(acl.resourceType),
    resourceName: acl.resourceName,
    resourcePatternType: PATTERN_TYPES.indexOf(acl.patternType ?? 'LITERAL'),
    principal: acl.principal,
    host: acl.host ?? '*',
    operation: OPERATIONS.indexOf(acl.operation),
    permissionType: PERMISSION_TYPES.indexOf(acl.permissionType ?? 'ALLOW'),
  }));
  const { results } = await access.send(createAclsApi, { creations });
  const textOf = (acl: Acl): string => aclText({ patternType: 'LITERAL', permissionType: 'ALLOW', ...acl });
  return new Map(acls.map((acl, i) => [textOf(acl), errorIn(results[i]!) ?? true]));
}

/**
 * Deletes the ACLs that match each filter, and returns the deleted ACLs. Each outcome is keyed by the filter's
 * description from `aclText`.
 */
export async function deleteAcls(access: AdminCluster, filters: readonly AclFilter[]): Promise<Outcomes<AclBinding[]>> {
  const request = { filters: filters.map(filterFields) };
  const { filterResults } = await access.send(deleteAclsApi, request);
  return new Map(
    filters.map((filter, i) => {
      const result = filterResults[i]!;
      const failed = result.matchingAcls.map(errorIn).find((error) => error !== undefined);
      return [aclText(filter), errorIn(result) ?? failed ?? result.matchingAcls.map(aclOf)];
    }),
  );
}

/** Describes an ACL or a filter in one line, such as `ALLOW READ on TOPIC orders (LITERAL) for User:alice from *`. */
function aclText(acl: AclFilter): string {
  const { permissionType = ANY, operation = ANY, resourceType = ANY, resourceName = '*', principal = ANY } = acl;
  const { patternType = ANY, host = '*' } = acl;
  return `${permissionType} ${operation} on ${resourceType} ${resourceName} (${patternType}) for ${principal} from ${host}`;
}

function filterFields(filter: AclFilter): DeleteAclsFilter {
  return {
    resourceTypeFilter: RESOURCE_TYPES.indexOf(filter.resourceType ?? ANY),
    resourceNameFilter: filter.resourceName ?? null,
    patternTypeFilter: PATTERN_TYPES.indexOf(filter.patternType ?? ANY),
    principalFilter: filter.principal ?? null,
    hostFilter: filter.host ?? null,
    operation: OPERATIONS.indexOf(filter.operation ?? ANY),
    permissionType: PERMISSION_TYPES.indexOf(filter.permissionType ?? ANY),
  };
}

function aclOf(fields: Omit<DeleteAclsMatchingAcl, 'errorCode' | 'errorMessage'>): AclBinding {
  return {
    resourceType: RESOURCE_TYPES[fields.resourceType] as ResourceType,
    resourceName: fields.resourceName,
    patternType: PATTERN_TYPES[fields.patternType] as 'LITERAL',
    principal: fields.principal,
    host: fields.host,
    operation: OPERATIONS[fields.operation] as AclOperation,
    permissionType: PERMISSION_TYPES[fields.permissionType] as 'ALLOW',
  };
}
