import type { ConnectorRow } from '../../src/api/services.ts';
import { stateOf, troubleOf } from '../../src/core/health/connector-rules.ts';
import { words } from '../shared/format.ts';
import { Badge, Heading, State } from '../shared/layout.tsx';
import { RemoteList } from '../shared/list.tsx';
import { linkTo } from '../shared/route.ts';
import { useClusterPermission } from '../shared/session.ts';
import { ConnectorForm } from './connector-form.tsx';

const runningTasks = ({ tasks }: ConnectorRow): number => tasks.filter((task) => stateOf(task) === 'RUNNING').length;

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
    <RemoteList<ConnectorRow>
      path="connectors"
      noun="connectors"
      advice="Create one to copy records between Kafka and a database, an object store or another cluster."
      keyOf={({ name }) => name}
      columns={[
        { title: 'Name', cell: ({ name }) => <a href={linkTo(['connectors', name])}>{name}</a> },
        { title: 'State', cell: (row) => <ConnectorState connector={row} /> },
        { title: 'Type', cell: ({ type }) => words(type) },
        { title: 'Tasks', cell: (row) => `${runningTasks(row)} of ${row.tasks.length} running` },
        { title: 'Worker', kind: 'code', cell: ({ workerId }) => workerId },
      ]}
    />
  </>
);
