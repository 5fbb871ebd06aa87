/** The routes for ACLs, SCRAM users and quotas. */

import type { Acl } from '@skarab/client';
import type { Route } from '@skarab/http';
import { mapOf, object } from '@skarab/http/api';
import * as v from 'valibot';
import type { AclRow, QuotaRow, UserRow } from '../api/cluster.ts';
import type { Page } from '../api/common.ts';
import { ACL_ORDERS, QUOTA_ORDERS, USER_ORDERS } from '../core/list-orders.ts';
import { paginate } from '../core/paging.ts';
import { type Api, typed } from './api.ts';
import { listQuery } from './lists.ts';

const NAME = v.pipe(v.string(), v.nonEmpty());
/** Every field is required, because a DeleteAcls filter treats a missing field as "any". */
const ACL = object({
  principal: NAME,
  host: NAME,
  resourceType: v.picklist(['TOPIC', 'GROUP', 'CLUSTER', 'TRANSACTIONAL_ID', 'DELEGATION_TOKEN', 'USER']),
  resourceName: NAME,
  patternType: v.picklist(['LITERAL', 'PREFIXED']),
  operation: v.picklist<Acl['operation'][]>([
    'ALL',
    'READ',
    'WRITE',
    'CREATE',
    'DELETE',
    'ALTER',
    'DESCRIBE',
    'CLUSTER_ACTION',
    'DESCRIBE_CONFIGS',
    'ALTER_CONFIGS',
    'IDEMPOTENT_WRITE',
    'CREATE_TOKENS',
    'DESCRIBE_TOKENS',
    'TWO_PHASE_COMMIT',
  ]),
  permissionType: v.picklist(['ALLOW', 'DENY']),
});
const PASSWORD = object({ mechanism: v.picklist(['SCRAM-SHA-256', 'SCRAM-SHA-512']), password: NAME });
const ENTITY_NAME = v.optional(v.nullable(v.string()));
const QUOTA = object({
  entity: object({ user: ENTITY_NAME, clientId: ENTITY_NAME, ip: ENTITY_NAME }),
  quotas: mapOf(v.nullable(v.number())),
});

export function securityRoutes({ route }: Api): Route[] {
  return [
    route(
      'GET /acls',
      'Lists ACLs',
      { query: listQuery(ACL_ORDERS), returns: typed<Page<AclRow>>() },
      async ({ view }, input) => {
        await view.requirePermission('DESCRIBE');
        return paginate<AclRow>(
          await view.admin.describeAcls(),
          (acl) => `${acl.principal} ${acl.resourceType} ${acl.resourceName} ${acl.operation}`,
          input.query,
          ACL_ORDERS,
        );
      },
    ),
    route('POST /acls', 'Creates an ACL', { body: ACL }, async ({ view, change }, { body }) => {
      const acl = await body();
      await change(acl, () => view.admin.createAcls(acl));
    }),
    route('DELETE /acls', 'Deletes an ACL', { body: ACL }, async ({ view, change }, { body }) => {
      const acl = await body();
      await change(acl, () => view.admin.deleteAcls(acl));
    }),
    route(
      'GET /users',
      'Lists users',
      { query: listQuery(USER_ORDERS), returns: typed<Page<UserRow>>() },
      async ({ view }, input) => {
        await view.requirePermission('DESCRIBE');
        const users = await view.admin.describeScramCredentials();
        const rows = users.map(({ user, credentials }) => ({
          name: user,
          mechanisms: credentials.map(({ mechanism }) => mechanism),
        }));
        return paginate(rows, ({ name }) => name, input.query, USER_ORDERS);
      },
    ),
    route(
      'PUT /users/:user',
      'Sets the password of a user',
      { body: PASSWORD },
      async ({ view, param, change }, { body }) => {
        const { mechanism, password } = await body();
        await change({ mechanism }, () =>
          view.admin.alterScramCredentials({ user: param('user'), mechanism, password }),
        );
      },
    ),
    route('DELETE /users/:user', 'Deletes the passwords of a user', {}, ({ view, param, change }) =>
      change(undefined, async () => {
        // Delete the credentials one by one, because Kafka accepts only one change per user in a request.
        for (const { user, credentials } of await view.admin.describeScramCredentials(param('user')))
          for (const { mechanism } of credentials)
            await view.admin.alterScramCredentials({ user, mechanism, password: null });
      }),
    ),
    route(
      'GET /quotas',
      'Lists quotas',
      { query: listQuery(QUOTA_ORDERS), returns: typed<Page<QuotaRow>>() },
      async ({ view }, input) =>
        paginate(
          await view.admin.describeQuotas(),
          ({ entity }) => Object.values(entity).join(' '),
          input.query,
          QUOTA_ORDERS,
        ),
    ),
    route('PUT /quotas', 'Changes quotas', { body: QUOTA }, async ({ view, change }, { body }) => {
      const quota = await body();
      await change(quota, () => view.admin.alterQuotas(quota));
    }),
  ];
}
