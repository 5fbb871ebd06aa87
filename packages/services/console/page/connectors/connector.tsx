import type { ConnectorDetails, TaskRow } from '../../src/api/services.ts';
import { reasonIn, stateOf } from '../../src/core/health/connector-rules.ts';
import { ActionButton } from '../shared/action-button.tsx';
import { request, urlOf } from '../shared/api.ts';
import { words } from '../shared/format.ts';
import { Icon } from '../shared/icon.tsx';
import { Code, Facts, Heading, State } from '../shared/layout.tsx';
import { useLoaded } from '../shared/loaded.ts';
import { linkTo, navigate } from '../shared/route.ts';
import { useClusterPermission } from '../shared/session.ts';
import { Empty, WhenLoaded } from '../shared/states.tsx';
import { Table } from '../shared/table.tsx';
import { ConnectorForm } from './connector-form.tsx';
import { ConnectorState } from './connector-list.tsx';

interface Props {
  readonly connector: ConnectorDetails;
}

const ACTIONS: readonly (readonly [string, string, (connector: ConnectorDetails) => boolean])[] = [
  [
    'restart',
    'What has failed starts again, from its last committed offsets.',
    (one) => [one, ...one.tasks].some(({ state }) => state === 'FAILED'),
  ],
  [
    'resume',
    'Its tasks continue from their last committed offsets.',
    ({ state }) => state === 'PAUSED' || state === 'STOPPED',
  ],
  ['pause', 'Its tasks stay, but copy nothing until you resume it.', ({ state }) => state === 'RUNNING'],
  ['stop', 'Its tasks are shut down. Its settings and offsets stay.', ({ state }) => state !== 'STOPPED'],
];

function Actions({ connector }: Props) {
  const { name } = connector;
  const isAllowed = useClusterPermission('ALTER');
  const remove = async (): Promise<string> => {
    await request('DELETE', urlOf(['connectors', name]));
    navigate(linkTo(['connectors']));
    return `The connector ${name} was deleted.`;
  };

  return (
    <>
      <ActionButton
        label="Delete"
        confirm="Delete connector"
        title={`Delete ${name}?`}
        look="danger"
        isAllowed={isAllowed}
        run={remove}
        effect="Its tasks stop and its settings are deleted. Its topics and offsets stay."
      />
      {ACTIONS.map(([action, effect, applies]) => (
        <ActionButton
          key={action}
          label={words(action)}
          title={`${words(action)} ${name}?`}
          effect={effect}
          isAllowed={isAllowed && applies(connector)}
          run={() => request('POST', urlOf(['connectors', name, action])).then(() => `Connect will ${action} ${name}.`)}
        />
      ))}
      <ConnectorForm connector={connector} isAllowed={isAllowed} />
    </>
  );
}

const Trace = ({ of, status: { state, trace } }: { readonly of: string; readonly status: Omit<TaskRow, 'id'> }) =>
  trace ? (
    <div class={`alert ${state === 'FAILED' ? '' : 'warning'}`}>
      <Icon name={state === 'FAILED' ? 'critical' : 'warning'} />
      <div>
        <strong>
          {of} {state === 'FAILED' ? 'has failed' : 'is waiting, and retries by itself'}.
        </strong>
        <p>{reasonIn(trace)}</p>
        <details>
          <summary>Trace</summary>
          <Code>{trace}</Code>
        </details>
      </div>
    </div>
  ) : null;

const Details = ({ connector, connector: { type, workerId, tasks, config } }: Props) => (
  <>
    <Facts
      facts={{
        State: <ConnectorState connector={connector} />,
        Type: words(type),
        Plugin: config['connector.class']?.split('.').at(-1),
        Worker: workerId,
      }}
    />
    <Trace of="The connector" status={connector} />
    {tasks.map((task) => (
      <Trace key={task.id} of={`Task ${task.id}`} status={task} />
    ))}
    <h2>Tasks</h2>
    {tasks.length === 0 ? (
      <Empty title="There are no tasks.">A connector has none while it starts or is stopped.</Empty>
    ) : (
      <Table
        noun="tasks"
        rows={tasks}
        keyOf={({ id }) => id}
        columns={[
          { title: 'Task', cell: ({ id }) => `Task ${id}` },
          { title: 'State', cell: (task) => <State state={stateOf(task)} /> },
          { title: 'Worker', kind: 'code', cell: ({ workerId }) => workerId },
        ]}
      />
    )}
    <h2>Settings</h2>
    <Table
      noun="settings"
      rows={Object.entries(config).sort()}
      keyOf={([name]) => name}
      columns={[
        { title: 'Name', kind: 'code', cell: ([name]) => name },
        { title: 'Value', kind: 'code', cell: ([, value]) => value },
      ]}
    />
  </>
);

export function Connector({ name }: { readonly name: string }) {
  const loaded = useLoaded<ConnectorDetails>(urlOf(['connectors', name]), 2000);
  return (
    <>
      <Heading parent="Connectors" title={name}>
        {loaded.data && <Actions connector={loaded.data} />}
      </Heading>
      <WhenLoaded loaded={loaded}>{(connector) => <Details connector={connector} />}</WhenLoaded>
    </>
  );
}
