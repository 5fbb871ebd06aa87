import type { ConnectorRow } from '../../src/api/services.ts';
import { troubleOf } from '../../src/core/health/connector-rules.ts';
import { type CONNECTOR_ORDERS, runningTasks } from '../../src/core/list-orders.ts';
import { words } from '../shared/format.ts';
import { Badge, Heading, State } from '../shared/layout.tsx';
import { RemoteList } from '../shared/list.tsx';
import { linkTo } from '../shared/route.ts';
import { useClusterPermission } from '../shared/session.ts';
import { ConnectorForm } from './connector-form.tsx';

/** Connect's state alone would mislead, because it is RUNNING even if all tasks have failed or are waiting. */
export function ConnectorState({ connector }: { readonly connector: ConnectorRow }) {
  const trouble = troubleOf(connector);
  if (trouble === undefined) return <State state={connector.state} />;
  const { severity, label } = trouble;
  return <Badge tone={severity === 'critical' || severity === 'warning' ? severity : 'neutral'}>{words(label)}</Badge>;
}

export const ConnectorList = () => (
  <>
    <Heading title="Connectors">
      <ConnectorForm isAllowed={useClusterPermission('ALTER')} />
    </Heading>
    <RemoteList<ConnectorRow, keyof typeof CONNECTOR_ORDERS>
      path="connectors"
      noun="connectors"
      advice="Create one to copy records between Kafka and a database, an object store or another cluster."
      keyOf={({ name }) => name}
      columns={[
        { title: 'Name', sort: 'name', cell: ({ name }) => <a href={linkTo(['connectors', name])}>{name}</a> },
        { title: 'State', sort: 'state', cell: (row) => <ConnectorState connector={row} /> },
        { title: 'Type', sort: 'type', cell: ({ type }) => words(type) },
        { title: 'Tasks', sort: 'tasks', cell: (row) => `${runningTasks(row)} of ${row.tasks.length} running` },
        { title: 'Worker', sort: 'worker', kind: 'code', cell: ({ workerId }) => workerId },
      ]}
    />
  </>
);
