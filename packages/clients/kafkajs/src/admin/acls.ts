/** Access control lists. kafkajs uses the protocol's numbers for resource types, operations and permissions. */
import {
  createAclsApi,
  deleteAclsApi,
  describeAclsApi,
  newCreateAclsRequest,
  newDeleteAclsRequest,
  newDescribeAclsRequest,
} from '@skarab/protocol';
import { ensure } from '../checks.ts';
import type { AdminAccess } from './admin-access.ts';
import { AclOperationTypes, AclPermissionTypes, AclResourceTypes, ResourcePatternTypes } from './constants.ts';
import { throwFirst } from './topics.ts';

/**
 * Allows or forbids a principal, such as `User:alice`, to perform one operation from a given host (`*` for all hosts).
 */
export interface Acl {
  principal: string;
  host: string;
  operation: AclOperationTypes;
  permissionType: AclPermissionTypes;
}

/** The resources that an ACL applies to. */
export interface AclResource {
  resourceType: AclResourceTypes;
  resourceName: string;
  resourcePatternType: ResourcePatternTypes;
}

/** A complete ACL, as `createAcls` takes it. */
export type AclEntry = Acl & AclResource;
/** A resource with its ACLs, as `describeAcls` returns it. */
export type DescribeAclResource = AclResource & { acls: Acl[] };
/** An ACL that a filter of `deleteAcls` has matched, with the result of deleting it. */
export type MatchingAcl = AclEntry & { errorCode: number; errorMessage?: string };

/** Selects the ACLs to describe or delete. A field that is omitted matches every ACL. */
export type AclFilter = Partial<Pick<AclEntry, 'resourceName' | 'principal' | 'host'>> &
  Omit<AclEntry, 'resourceName' | 'principal' | 'host'>;

/** The result of one filter of `deleteAcls`. */
export interface DeleteAclFilterResponses {
  errorCode: number;
  errorMessage?: string;
  matchingAcls: MatchingAcl[];
}

/** The result of `describeAcls`. */
export interface DescribeAclResponse {
  throttleTime?: number;
  errorCode?: number;
  errorMessage?: string;
  resources: DescribeAclResource[];
}

/** The result of `deleteAcls`, with one entry for each filter. */
export interface DeleteAclResponse {
  throttleTime?: number;
  filterResponses: DeleteAclFilterResponses[];
}

const TEXT_FIELDS = ['principal', 'host', 'resourceName'] as const;

/** The numeric fields, each with its name in error messages and its valid values. */
const TYPE_FIELDS = [
  ['operation', 'operation', AclOperationTypes],
  ['resourcePatternType', 'resource pattern', ResourcePatternTypes],
  ['permissionType', 'permission', AclPermissionTypes],
  ['resourceType', 'resource', AclResourceTypes],
] as const;

const isText = (value: unknown, isOptional: boolean): boolean =>
  typeof value === 'string' || (isOptional && value === undefined);

/** @throws KafkaJSNonRetriableError */
function checkList(list: readonly AclFilter[], name: 'ACL' | 'ACL Filter'): void {
  ensure(Array.isArray(list), `Invalid ${name} array ${list}`);
  ensure(list.length > 0, `Empty ${name} array`);
  for (const field of TEXT_FIELDS)
    ensure(
      list.every((one) => isText(one?.[field], name !== 'ACL')),
      `Invalid ${name} array, the ${field}s have to be a valid string`,
    );
  for (const [field, label, values] of TYPE_FIELDS)
    for (const one of list)
      ensure(
        Object.values(values).includes(one?.[field]),
        `Invalid ${label} type ${one?.[field]}: ${JSON.stringify(one)}`,
      );
}

/** @throws KafkaJSNonRetriableError */
function checkFilter(filter: AclFilter): void {
  for (const field of TEXT_FIELDS)
    ensure(isText(filter[field], true), `Invalid ${field}, the ${field} have to be a valid string`);
  for (const [field, label, values] of TYPE_FIELDS) {
    const name = field === 'resourcePatternType' ? `${label} filter` : label;
    ensure(Object.values(values).includes(filter[field]), `Invalid ${name} type ${filter[field]}`);
  }
}

function filterOf({ resourceType, resourceName, resourcePatternType, principal, host, ...rest }: AclFilter) {
  return {
    resourceTypeFilter: resourceType,
    resourceNameFilter: resourceName ?? null,
    patternTypeFilter: resourcePatternType,
    principalFilter: principal ?? null,
    hostFilter: host ?? null,
    operation: rest.operation,
    permissionType: rest.permissionType,
  };
}

/** Casts the protocol's numbers to the types that kafkajs declares for them. */
function typed<Fields extends object>(
  fields: Fields,
): Fields & Record<'resourceType' | 'operation' | 'permissionType', never> {
  return fields as Fields & Record<'resourceType' | 'operation' | 'permissionType', never>;
}

export async function createAcls(access: AdminAccess, { acl }: { readonly acl: AclEntry[] }): Promise<boolean> {
  checkList(acl, 'ACL');
  const { results } = await (await access.open()).send(createAclsApi, newCreateAclsRequest({ creations: acl }));
  throwFirst(results);
  return true;
}

export async function describeAcls(access: AdminAccess, filter: AclFilter): Promise<DescribeAclResponse> {
  checkFilter({ ...filter });
  const response = await (await access.open()).send(describeAclsApi, newDescribeAclsRequest(filterOf(filter)));
  throwFirst([response]);
  return {
    resources: response.resources.map(({ resourceType, resourceName, patternType, acls }) => ({
      ...typed({ resourceType, resourceName }),
      resourcePatternType: patternType as ResourcePatternTypes,
      acls: acls.map(({ principal, host, operation, permissionType }) =>
        typed({ principal, host, operation, permissionType }),
      ),
    })),
  };
}

export async function deleteAcls(
  access: AdminAccess,
  { filters }: { readonly filters: AclFilter[] },
): Promise<DeleteAclResponse> {
  checkList(filters, 'ACL Filter');
  const request = newDeleteAclsRequest({ filters: filters.map(filterOf) });
  const { filterResults } = await (await access.open()).send(deleteAclsApi, request);
  throwFirst(filterResults);
  return {
    filterResponses: filterResults.map(({ errorCode, errorMessage, matchingAcls }) => ({
      errorCode,
      errorMessage,
      matchingAcls: matchingAcls.map(({ patternType, ...acl }) =>
        typed({ ...acl, resourcePatternType: patternType as ResourcePatternTypes }),
      ),
    })),
  } as DeleteAclResponse;
}
