import type { Acl, AclBinding, AclFilter } from '@skarab/client';
import { aclNames } from '@skarab/security';
import { type Fields, fieldsOf, listIn, required, textIn } from '../body.ts';
import { RestError } from '../../requests/rest-error.ts';
import type { Resource, Resources } from './resources.ts';
import type { V3Call, V3Routes } from './v3-route.ts';

/** Maps the field names of this API to the field names of the admin client. */
const FIELDS = {
  resource_type: 'resourceType',
  resource_name: 'resourceName',
  pattern_type: 'patternType',
  principal: 'principal',
  host: 'host',
  operation: 'operation',
  permission: 'permissionType',
} as const;
type FieldName = keyof typeof FIELDS;

const VALUES: Partial<Record<FieldName, readonly string[]>> = {
  resource_type: aclNames.RESOURCE_TYPES,
  pattern_type: aclNames.PATTERN_TYPES,
  operation: aclNames.OPERATIONS,
  permission: aclNames.PERMISSION_TYPES,
};
const NAMES = Object.keys(FIELDS) as FieldName[];
const ENUMS = NAMES.filter((name) => name in VALUES);

export function addAclRoutes(routes: V3Routes): void {
  routes.add('GET', '/acls', 'Lists ACLs', async (call) => {
    const query = queryOf(call);
    const acls = aclResources(call.resources, await call.admin.describeAcls(filterOf(query)));
    return call.resources.list('KafkaAclList', ['acls'], acls, `?${new URLSearchParams(query)}`);
  });
  routes.add(
    'POST',
    '/acls',
    'Creates an ACL',
    async ({ admin, body }) => {
      await admin.createAcls(aclOf(await body(NAMES)));
    },
    201,
  );
  routes.add('POST', '/acls:batch', 'Creates several ACLs', async ({ admin, body }) => {
    const acls = listIn('data', (await body(['data']))['data']);
    if (acls === undefined) throw new RestError(42206, 'Payload error. Empty input provided. Data is required.');
    await admin.createAcls(acls.map((acl, i) => aclOf(fieldsOf(`data[${i}]`, acl, NAMES))));
  });
  routes.add('DELETE', '/acls', 'Deletes the ACLs that match', async (call) => {
    // A forgotten filter would otherwise delete all ACLs.
    const missing = ENUMS.find((name) => !call.request.query.get(name));
    if (missing !== undefined) throw new RestError(400, `${missing} cannot be unspecified or UNKNOWN`);
    return { data: aclResources(call.resources, await call.admin.deleteAcls(filterOf(queryOf(call)))) };
  });
}

/** Returns every filter parameter, with ANY or '' in place of a missing value. Errors: RestError 400 for an unknown value. */
function queryOf({ request }: V3Call): [FieldName, string][] {
  return NAMES.map((name) => [name, checkedValue(name, request.query.get(name) || anyOf(name))]);
}

const anyOf = (name: FieldName): string => (name in VALUES ? 'ANY' : '');

function filterOf(query: readonly [FieldName, string][]): AclFilter {
  return Object.fromEntries(query.flatMap(([name, value]) => (value === anyOf(name) ? [] : [[FIELDS[name], value]])));
}

/** Errors: RestError 400 for a missing or unknown value. */
function aclOf(fields: Fields): Acl {
  const entries = NAMES.map((name) => {
    const value = checkedValue(name, required(name, fields[name], textIn));
    if (name in VALUES && ['ANY', 'MATCH'].includes(value)) throw new RestError(400, `${name} cannot be ${value}`);
    return [FIELDS[name], value] as const;
  });
  return Object.fromEntries(entries) as unknown as Acl;
}

function checkedValue(name: FieldName, value: string): string {
  // Refuse UNKNOWN here, because a broker closes the connection on a request that contains it.
  const known = VALUES[name]?.filter((one) => one !== 'UNKNOWN');
  if (known === undefined) return value;
  const upper = value.toUpperCase();
  if (!known.includes(upper)) throw new RestError(400, `${name} must be one of ${known.join(', ')}`);
  return upper;
}

function aclResources(resources: Resources, acls: readonly AclBinding[]): Resource[] {
  return acls.map((acl) => {
    const fields = Object.fromEntries(NAMES.map((name) => [name, acl[FIELDS[name]]]));
    const { kind, metadata, ...others } = resources.one('KafkaAcl', ['acls'], fields);
    const { self } = metadata as { readonly self: string };
    return { kind, metadata: { self: `${self}?${new URLSearchParams(fields as Record<string, string>)}` }, ...others };
  });
}
