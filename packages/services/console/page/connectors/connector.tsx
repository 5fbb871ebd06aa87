import type { ConnectorDetails, ConnectorOffset, TaskRow } from '../../src/api/services.ts';
import { reasonIn, stateOf } from '../../src/core/health/connector-rules.ts';
import { ActionButton } from '../shared/action-button.tsx';
import { request, urlOf } from '../shared/api.ts';
import { words } from '../shared/format.ts';
import { Icon } from '../shared/icon.tsx';
import { Code, Facts, Heading, State } from '../shared/layout.tsx';
import { linkFact } from '../shared/links.tsx';
import { useLoaded } from '../shared/loaded.ts';
import { linkTo, navigate } from '../shared/route.ts';
import { useClusterPermission } from '../shared/session.ts';
import { Empty, WhenLoaded } from '../shared/states.tsx';
import { Table } from '../shared/table.tsx';
import { ConnectorForm } from './connector-form.tsx';
import { ConnectorState } from './connector-list.tsx';

interface Props {
  readonly connector: ConnectorDetails;
  readonly isAllowed: boolean;
}

const hasFailed = (connector: ConnectorDetails): boolean =>
  [connector, ...connector.tasks].some(({ state }) => state === 'FAILED');

const ACTIONS: readonly (readonly [string, string, (connector: ConnectorDetails) => boolean])[] = [
  ['restart', 'What has failed starts again, from its last committed offsets.', hasFailed],
  [
    'restart-all',
    'The connector and all its tasks start again, from their last committed offsets.',
    (one) => !hasFailed(one) && one.state !== 'STOPPED',
  ],
  [
    'resume',
    'Its tasks continue from their last committed offsets.',
    ({ state }) => state === 'PAUSED' || state === 'STOPPED',
  ],
  ['pause', 'Its tasks stay, but copy nothing until you resume it.', ({ state }) => state === 'RUNNING'],
  ['stop', 'Its tasks are shut down. Its settings and offsets stay.', ({ state }) => state !== 'STOPPED'],
];

const verbOf = (action: string): string => action.split('-')[0]!;

function Actions({ connector, isAllowed }: Props) {
  const { name } = connector;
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
          label={words(verbOf(action))}
          title={`${words(verbOf(action))} ${name}?`}
          effect={effect}
          isAllowed={isAllowed && applies(connector)}
          run={() =>
            request('POST', urlOf(['connectors', name, action])).then(() => `Connect will ${verbOf(action)} ${name}.`)
          }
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

const RestartTask = ({ connector: { name }, isAllowed, id }: Props & { readonly id: number }) => (
  <ActionButton
    label="Restart task"
    title={`Restart task ${id} of ${name}?`}
    effect="It starts again from its last committed offsets. The other tasks keep running."
    isAllowed={isAllowed}
    run={() => request('POST', urlOf(['connectors', name, 'tasks', id, 'restart'])).then(() => `Task ${id} restarts.`)}
  />
);

const SHOWN_OFFSETS = 200;

function Offsets({ name }: { readonly name: string }) {
  const loaded = useLoaded<{ offsets: ConnectorOffset[] }>(urlOf(['connectors', name, 'offsets']), 10_000);
  if (loaded.failure) return <Empty title="The offsets are not known.">{loaded.failure.message}</Empty>;
  return (
    <WhenLoaded loaded={loaded}>
      {({ offsets }) =>
        offsets.length === 0 ? (
          <Empty title="There are no offsets.">The connector has not committed any yet.</Empty>
        ) : (
          <>
            <Table
              noun="offsets"
              rows={offsets}
              limit={SHOWN_OFFSETS}
              keyOf={({ partition }) => partition}
              columns={[
                {
                  title: 'Partition',
                  kind: 'code',
                  sort: ({ partition }) => padded(partition),
                  cell: ({ partition }) => partition,
                },
                { title: 'Offset', kind: 'code', sort: ({ offset }) => padded(offset), cell: ({ offset }) => offset },
              ]}
            />
            {offsets.length > SHOWN_OFFSETS && <small>{`These are ${SHOWN_OFFSETS} of ${offsets.length}.`}</small>}
          </>
        )
      }
    </WhenLoaded>
  );
}

/** Makes the numbers within a string sort by their value. */
const padded = (json: string): string => json.replace(/\d+/g, (digits) => digits.padStart(20, '0'));

const Details = ({
  connector,
  isAllowed,
  connector: { name, topics, group, type, workerId, tasks, config },
}: Props) => (
  <>
    <Facts
      facts={{
        State: <ConnectorState connector={connector} />,
        Type: words(type),
        Plugin: config['connector.class']?.split('.').at(-1),
        Worker: workerId,
        Topics: linkFact('topics', topics, 20),
        Group: linkFact('groups', group === undefined ? [] : [group]),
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
          { title: 'Task', sort: (row) => row.id, cell: ({ id }) => `Task ${id}` },
          { title: 'State', sort: stateOf, cell: (task) => <State state={stateOf(task)} /> },
          { title: 'Worker', sort: (row) => row.workerId, kind: 'code', cell: ({ workerId }) => workerId },
          {
            title: 'Actions',
            kind: 'actions',
            cell: ({ id }) => <RestartTask connector={connector} isAllowed={isAllowed} id={id} />,
          },
        ]}
      />
    )}
    <h2>Settings</h2>
    <Table
      noun="settings"
      rows={Object.entries(config).sort()}
      keyOf={([name]) => name}
      columns={[
        { title: 'Name', sort: ([name]) => name, kind: 'code', cell: ([name]) => name },
        { title: 'Value', sort: ([, value]) => value, kind: 'code', cell: ([, value]) => value },
      ]}
    />
    <h2>Offsets</h2>
    <Offsets name={name} />
  </>
);

export function Connector({ name }: { readonly name: string }) {
  const loaded = useLoaded<ConnectorDetails>(urlOf(['connectors', name]), 2000);
  const isAllowed = useClusterPermission('ALTER');
  return (
    <>
      <Heading parent="Connectors" title={name}>
        {loaded.data && <Actions connector={loaded.data} isAllowed={isAllowed} />}
      </Heading>
      <WhenLoaded loaded={loaded}>{(connector) => <Details connector={connector} isAllowed={isAllowed} />}</WhenLoaded>
    </>
  );
}
