import type { QuotaRow } from '../../src/api/cluster.ts';
import type { QUOTA_ORDERS } from '../../src/core/list-orders.ts';
import { ActionButton } from '../shared/action-button.tsx';
import { request, urlOf } from '../shared/api.ts';
import { changedSettings } from '../shared/difference.tsx';
import { Field, numberOf, type Values } from '../shared/fields.tsx';
import { size } from '../shared/format.ts';
import { RemoteList } from '../shared/list.tsx';
import { useClusterPermission } from '../shared/session.ts';

const DEFAULT = '<default>';
const ENTITIES = { user: 'User', clientId: 'Client ID', ip: 'IP address' };
const QUOTAS = [
  {
    name: 'producer_byte_rate',
    title: 'Produce',
    unit: 'bytes a second',
    format: (value: number) => `${size(value)}/s`,
  },
  {
    name: 'consumer_byte_rate',
    title: 'Consume',
    unit: 'bytes a second',
    format: (value: number) => `${size(value)}/s`,
  },
  { name: 'request_percentage', title: 'Request time', unit: '% of a thread', format: (value: number) => `${value} %` },
  {
    name: 'controller_mutation_rate',
    title: 'Partition changes',
    unit: 'a second',
    format: (value: number) => `${value}/s`,
  },
  {
    name: 'connection_creation_rate',
    title: 'Connections',
    unit: 'a second, for an IP address',
    format: (value: number) => `${value}/s`,
  },
] as const;
const EFFECT = 'Brokers throttle clients that exceed a limit. An empty field means no limit of its own.';

const entityText = ({ entity }: QuotaRow): string =>
  Object.entries(ENTITIES)
    .map(([kind, label]) => [label, entity[kind as keyof typeof ENTITIES]])
    .flatMap(([label, name]) => (name === undefined ? [] : `${label} ${name ?? DEFAULT}`))
    .join(', ');

const changesTo = ({ quotas }: QuotaRow, values: Values) =>
  changedSettings(quotas, {
    ...quotas,
    ...Object.fromEntries(QUOTAS.map(({ name }) => [name, numberOf(values[name])])),
  });

/** Sends only the quotas that the difference shows. An existing quota is removed if its form field is empty. */
async function save(row: QuotaRow, values: Values): Promise<string> {
  const changed = QUOTAS.filter(({ name }) => numberOf(values[name]) !== row.quotas[name]);
  if (changed.length === 0) throw new Error('Give or change at least one limit.');
  const quotas = Object.fromEntries(changed.map(({ name }) => [name, numberOf(values[name]) ?? null]));
  await request('PUT', urlOf(['quotas']), { entity: row.entity, quotas });
  return `Changed the quotas of ${entityText(row)}.`;
}

function create(values: Values): Promise<string> {
  const given = Object.keys(ENTITIES).filter((kind) => values[kind]);
  const entity = Object.fromEntries(given.map((kind) => [kind, values[kind] === DEFAULT ? null : values[kind]]));
  return save({ entity, quotas: {} }, values);
}

const Limits = ({ quotas }: Pick<QuotaRow, 'quotas'>) => (
  <div class="columns">
    {QUOTAS.map(({ name, title, unit }) => (
      <Field key={name} label={title} name={name} type="number" min={0} hint={unit} initial={quotas[name] ?? ''} />
    ))}
  </div>
);

export function Quotas() {
  const isAllowed = useClusterPermission('ALTER_CONFIGS');

  const actionsOf = (row: QuotaRow) => (
    <>
      <ActionButton
        label="Change"
        title={`Change the quotas of ${entityText(row)}`}
        isAllowed={isAllowed}
        effect={EFFECT}
        run={(values) => save(row, values)}
        diff={(values) => changesTo(row, values)}
      >
        <Limits quotas={row.quotas} />
      </ActionButton>
      <ActionButton
        label="Delete"
        confirm="Delete quotas"
        title={`Delete the quotas of ${entityText(row)}?`}
        look="danger"
        isAllowed={isAllowed}
        run={() => save(row, {})}
        diff={() => changesTo(row, {})}
        effect="Its clients get the default quotas, or no limit if there are none."
      />
    </>
  );

  return (
    <RemoteList<QuotaRow, keyof typeof QUOTA_ORDERS>
      path="quotas"
      noun="quotas"
      advice="A quota keeps one client from using up a broker."
      keyOf={entityText}
      columns={[
        { title: 'Applies to', sort: 'name', cell: entityText },
        ...QUOTAS.map(({ name, title, format }) => ({
          title,
          sort: name,
          kind: 'number' as const,
          cell: ({ quotas }: QuotaRow) => (name in quotas ? format(quotas[name]!) : '–'),
        })),
        { title: 'Actions', kind: 'actions', cell: actionsOf },
      ]}
    >
      <ActionButton
        label="Create quota"
        title="Create a quota"
        isAllowed={isAllowed}
        isWide
        run={create}
        effect={`${EFFECT} Name a user, a client ID, both, or an IP address. ${DEFAULT} stands for all that have no quota of their own.`}
      >
        <div class="columns">
          {Object.entries(ENTITIES).map(([name, label]) => (
            <Field key={name} label={label} name={name} />
          ))}
        </div>
        <Limits quotas={{}} />
      </ActionButton>
    </RemoteList>
  );
}
