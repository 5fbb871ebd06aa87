import type { UserRow } from '../../src/api/cluster.ts';
import type { USER_ORDERS } from '../../src/core/list-orders.ts';
import { ActionButton } from '../shared/action-button.tsx';
import { request, urlOf } from '../shared/api.ts';
import { Field, type Values } from '../shared/fields.tsx';
import { RemoteList } from '../shared/list.tsx';
import { linkTo } from '../shared/route.ts';
import { useClusterPermission } from '../shared/session.ts';

async function setPassword({ name, mechanism, password }: Values): Promise<string> {
  await request('PUT', urlOf(['users', name!]), { mechanism, password });
  return `The password of ${name} was set.`;
}

const remove = (name: string): Promise<string> =>
  request('DELETE', urlOf(['users', name])).then(() => `The user ${name} was deleted.`);

const Password = ({ mechanism }: { readonly mechanism?: string | undefined }) => (
  <>
    <Field label="Password" name="password" type="password" isRequired />
    <Field label="Mechanism" name="mechanism" options={['SCRAM-SHA-512', 'SCRAM-SHA-256']} initial={mechanism} />
  </>
);

export function Users() {
  const isAllowed = useClusterPermission('ALTER');

  const actionsOf = ({ name, mechanisms }: UserRow) => (
    <>
      <ActionButton
        label="Set password"
        title={`Set the password of ${name}`}
        isAllowed={isAllowed}
        run={(values) => setPassword({ ...values, name })}
        effect="The old password of this mechanism stops working for new connections."
      >
        <Password mechanism={mechanisms[0]} />
      </ActionButton>
      <ActionButton
        label="Delete"
        confirm="Delete user"
        title={`Delete ${name}?`}
        look="danger"
        isAllowed={isAllowed}
        run={() => remove(name)}
        effect="This user can no longer authenticate with a password. Its ACLs and quotas stay."
      />
    </>
  );

  return (
    <RemoteList<UserRow, keyof typeof USER_ORDERS>
      path="users"
      noun="users"
      advice="Kafka only stores SCRAM users. Users who authenticate with mTLS or OAuth are not listed."
      keyOf={({ name }) => name}
      columns={[
        { title: 'Name', sort: 'name', cell: ({ name }) => name },
        { title: 'Mechanisms', sort: 'mechanisms', cell: ({ mechanisms }) => mechanisms.join(', ') },
        {
          title: 'Permissions',
          kind: 'actions',
          cell: ({ name }) => <a href={linkTo(['security'], { search: `User:${name} ` })}>Show ACLs</a>,
        },
        { title: 'Actions', kind: 'actions', cell: actionsOf },
      ]}
    >
      <ActionButton
        label="Create user"
        title="Create a user"
        isAllowed={isAllowed}
        run={setPassword}
        effect="The user can authenticate on listeners with this mechanism. If the name exists, its password is replaced."
      >
        <Field label="Name" name="name" isRequired />
        <Password />
      </ActionButton>
    </RemoteList>
  );
}
