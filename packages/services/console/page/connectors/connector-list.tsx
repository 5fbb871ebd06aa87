import type { ConnectorRow } from '../../src/api/services.ts';
import { counted, words } from '../shared/format.ts';
import { Badge, Heading, State } from '../shared/layout.tsx';
import { RemoteList } from '../shared/list.tsx';
import { linkTo } from '../shared/route.ts';
import { useClusterPermission } from '../shared/session.ts';
import { ConnectorForm } from './connector-form.tsx';

const tasksIn = (wanted: string, { tasks }: ConnectorRow): number =>
  tasks.filter(({ state }) => state === wanted).length;

/**
 * Shows the connector's state, or the number of failed tasks if there are any. The state alone would mislead, because
 * Kafka Connect reports RUNNING even if all tasks have failed.
 */
export function ConnectorState({ connector }: { readonly connector: ConnectorRow }) {
  const failed = tasksIn('FAILED', connector);
  if (failed === 0 || connector.state !== 'RUNNING') return <State state={connector.state} />;
  return <Badge tone="critical">{counted(failed, 'failed task')}</Badge>;
}

export const ConnectorList = () => (
  <>
    <Heading title="Connectors">
      <ConnectorForm isAllowed={useClusterPermission('ALTER')} />
    </Heading>
    <RemoteList<ConnectorRow>
      path="connectors"
      noun="connectors"
      advice="Create one to copy records between Kafka and a database, an object store or another cluster."
      keyOf={({ name }) => name}
      columns={[
        { title: 'Name', cell: ({ name }) => <a href={linkTo(['connectors', name])}>{name}</a> },
        { title: 'State', cell: (row) => <ConnectorState connector={row} /> },
        { title: 'Type', cell: ({ type }) => words(type) },
        { title: 'Tasks', cell: (row) => `${tasksIn('RUNNING', row)} of ${row.tasks.length} running` },
        { title: 'Worker', kind: 'code', cell: ({ workerId }) => workerId },
      ]}
    />
  </>
);
