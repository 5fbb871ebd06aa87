import type { AclRow } from '../../src/api/cluster.ts';
import type { ACL_ORDERS } from '../../src/core/list-orders.ts';
import { ActionButton } from '../shared/action-button.tsx';
import { request, urlOf } from '../shared/api.ts';
import { Field, type Values } from '../shared/fields.tsx';
import { words } from '../shared/format.ts';
import { Badge } from '../shared/layout.tsx';
import { RemoteList } from '../shared/list.tsx';
import { useClusterPermission } from '../shared/session.ts';

const named = (names: string): Values => Object.fromEntries(names.split(' ').map((name) => [name, words(name)]));

const RESOURCES = named('TOPIC GROUP CLUSTER TRANSACTIONAL_ID DELEGATION_TOKEN USER');
const OPERATIONS = named(
  'READ WRITE DESCRIBE CREATE DELETE ALTER DESCRIBE_CONFIGS ALTER_CONFIGS CLUSTER_ACTION IDEMPOTENT_WRITE CREATE_TOKENS DESCRIBE_TOKENS TWO_PHASE_COMMIT ALL',
);

const sentenceOf = ({
  principal,
  permissionType,
  operation,
  resourceType,
  patternType,
  resourceName,
  host,
}: AclRow): string =>
  `${permissionType === 'ALLOW' ? 'allows' : 'denies'} ${principal} the operation ${operation} on ${words(resourceType).toLowerCase()} ` +
  `${patternType === 'PREFIXED' ? 'names that begin with ' : ''}${resourceName}, from ${host === '*' ? 'any host' : host}`;

async function create(values: Values): Promise<string> {
  await request('POST', urlOf(['acls']), values);
  return `An ACL now ${sentenceOf(values as unknown as AclRow)}.`;
}

const remove = (acl: AclRow): Promise<string> =>
  request('DELETE', urlOf(['acls']), acl).then(() => 'The ACL was deleted.');

export function Acls() {
  const isAllowed = useClusterPermission('ALTER');

  return (
    <RemoteList<AclRow, keyof typeof ACL_ORDERS>
      path="acls"
      noun="ACLs"
      advice="Without any, only super users have access, unless allow.everyone.if.no.acl.found is set."
      keyOf={(acl) => JSON.stringify(acl)}
      columns={[
        { title: 'Principal', sort: 'principal', cell: ({ principal }) => principal },
        {
          title: 'Permission',
          sort: 'permission',
          cell: ({ permissionType }) => (
            <Badge tone={permissionType === 'ALLOW' ? 'good' : 'critical'}>{words(permissionType)}</Badge>
          ),
        },
        { title: 'Operation', sort: 'operation', cell: ({ operation }) => words(operation) },
        { title: 'Resource', sort: 'resource', cell: ({ resourceType }) => words(resourceType) },
        {
          title: 'Name',
          sort: 'name',
          kind: 'code',
          cell: ({ resourceName, patternType }) => (
            <>
              {patternType === 'PREFIXED' && <span class="absent">prefix</span>}
              {resourceName}
            </>
          ),
        },
        { title: 'Host', sort: 'host', cell: ({ host }) => (host === '*' ? 'Any' : host) },
        {
          title: 'Actions',
          kind: 'actions',
          cell: (acl) => (
            <ActionButton
              label="Delete"
              confirm="Delete ACL"
              title="Delete this ACL?"
              look="danger"
              isAllowed={isAllowed}
              run={() => remove(acl)}
              effect={`It ${sentenceOf(acl)}. That ends at once.`}
            />
          ),
        },
      ]}
    >
      <ActionButton
        label="Create ACL"
        title="Create an ACL"
        isAllowed={isAllowed}
        run={create}
        effect="It applies at once. The first ACL on a resource closes it to everybody whom no ACL allows."
      >
        <Field label="Principal" name="principal" placeholder="User:alice" isRequired />
        <div class="columns">
          <Field label="Permission" name="permissionType" options={named('ALLOW DENY')} />
          <Field label="Operation" name="operation" options={OPERATIONS} />
        </div>
        <div class="columns">
          <Field label="Resource" name="resourceType" options={RESOURCES} />
          <Field
            label="Match"
            name="patternType"
            options={{ LITERAL: 'The whole name', PREFIXED: 'The beginning of the name' }}
          />
        </div>
        <Field
          label="Name"
          name="resourceName"
          hint="* stands for all. The cluster’s name is kafka-cluster."
          isRequired
        />
        <Field
          label="Host"
          name="host"
          initial="*"
          hint="An IP address, a CIDR range such as 10.0.0.0/8, or * for any."
          isRequired
        />
      </ActionButton>
    </RemoteList>
  );
}
