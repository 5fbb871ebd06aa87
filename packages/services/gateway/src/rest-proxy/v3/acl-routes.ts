import type { Acl, AclBinding, AclFilter } from '@skarab/client';
import { longList, maybe, object, type QueryOf, type Schema, type Shape, titled } from '@skarab/http/api';
import { aclNames } from '@skarab/security';
import * as v from 'valibot';
import { RestError } from '../../requests/rest-error.ts';
import { TEXT, word } from '../lenient-fields.ts';
import { type Resources, resourceKind } from './resources.ts';
import type { V3Routes } from './v3-route.ts';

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

function byField<Value>(make: (name: FieldName) => Value): Record<FieldName, Value> {
  return Object.fromEntries(NAMES.map((name) => [name, make(name)])) as Record<FieldName, Value>;
}

/**
 * Returns the schema of one ACL field. It rejects UNKNOWN, because a broker closes the connection if a request contains
 * that value.
 */
function schemaOf(name: FieldName): Schema<string> {
  const known = VALUES[name]?.filter((one) => one !== 'UNKNOWN');
  return known === undefined ? TEXT : word(known);
}

/** Returns the filter value that matches any value of the field. */
const anyOf = (name: FieldName): string => (name in VALUES ? 'ANY' : '');

const ACL = resourceKind('KafkaAcl', byField(schemaOf));
const IS_EXACT = v.notValues<string, string[], (issue: { input: string }) => string>(
  ['ANY', 'MATCH'],
  ({ input }) => `cannot be ${input}`,
);
const NEW_ACL = titled('NewAcl', object(byField((name) => (name in VALUES ? v.pipe(schemaOf(name), IS_EXACT) : TEXT))));
const FILTER = byField(
  (name): Schema<string> =>
    v.pipe(
      v.unknown(),
      v.transform((text) => text || anyOf(name)),
      schemaOf(name),
    ),
);

const CREATE_MANY = { body: object({ data: maybe(longList(NEW_ACL)) }) };
const DELETE = { query: FILTER, returns: v.object({ data: v.array(ACL.one.returns) }) };

export function addAclRoutes(routes: V3Routes): void {
  routes.add('GET /acls', 'Lists ACLs', { ...ACL.list, query: FILTER }, async ({ admin, resources }, { query }) => {
    const acls = aclResources(resources, await admin.describeAcls(filterOf(query)));
    return resources.list(ACL, ['acls'], acls, `?${new URLSearchParams(query)}`);
  });

  routes.add('POST /acls', 'Creates an ACL', { body: NEW_ACL, statuses: [201] }, async ({ admin }, { body }) => {
    await admin.createAcls(aclOf(await body()));
  });
  routes.add('POST /acls:batch', 'Creates several ACLs', CREATE_MANY, async ({ admin }, { body }) => {
    const { data } = await body();
    if (data === undefined) throw new RestError(42206, 'Payload error. Empty input provided. Data is required.');
    await admin.createAcls(data.map(aclOf));
  });

  routes.add(
    'DELETE /acls',
    'Deletes the ACLs that match',
    DELETE,
    async ({ admin, resources, request }, { query }) => {
      // Require a value for each enum field, because a forgotten filter would otherwise delete all ACLs.
      const missing = NAMES.find((name) => name in VALUES && !request.query.get(name));
      if (missing !== undefined) throw new RestError(400, `${missing} cannot be unspecified or UNKNOWN`);
      return { data: aclResources(resources, await admin.deleteAcls(filterOf(query))) };
    },
  );
}

function filterOf(query: QueryOf<typeof FILTER>): AclFilter {
  return Object.fromEntries(
    NAMES.flatMap((name) => (query[name] === anyOf(name) ? [] : [[FIELDS[name], query[name]]])),
  );
}

function aclOf(fields: Shape<typeof NEW_ACL>): Acl {
  return Object.fromEntries(NAMES.map((name) => [FIELDS[name], fields[name]])) as unknown as Acl;
}

function aclResources(resources: Resources, acls: readonly AclBinding[]) {
  return acls.map((acl) => {
    const fields = byField((name): string => acl[FIELDS[name]]);
    const resource = resources.one(ACL, ['acls'], fields);
    return { ...resource, metadata: { self: `${resource.metadata.self}?${new URLSearchParams(fields)}` } };
  });
}
