import type { ComponentChildren } from 'preact';
import type { Config } from '../../src/api/common.ts';
import { duration, size, words } from './format.ts';
import { LocalList, Switch } from './list.tsx';
import { currentRoute } from './route.ts';

const SOURCES: Readonly<Record<string, string>> = {
  DYNAMIC_TOPIC_CONFIG: 'This topic',
  DYNAMIC_BROKER_CONFIG: 'The broker',
  DYNAMIC_DEFAULT_BROKER_CONFIG: 'The cluster',
  STATIC_BROKER_CONFIG: 'The broker’s file',
  DEFAULT_CONFIG: 'Default',
};

interface ConfigsProps {
  readonly configs: readonly Config[];
  actionsOf?(config: Config): ComponentChildren;
}

/**
 * Returns a readable form of a `.ms` or `.bytes` configuration value, such as `7 d` or `no limit`. Returns undefined if
 * the value needs no explanation.
 */
export function meaningOf({ name, value }: Pick<Config, 'name' | 'value'>): string | undefined {
  const format = name.endsWith('.ms') ? duration : name.endsWith('.bytes') ? size : undefined;
  if (format === undefined) return undefined;
  if (value === '9223372036854775807' || (value === '-1' && name.includes('retention'))) return 'no limit';
  return Number(value) >= 1000 ? format(Number(value)) : undefined;
}

function Value({ config }: { readonly config: Config }) {
  if (!config.value) return <span class="absent">{config.value === null ? 'secret or not set' : 'empty'}</span>;
  return (
    <>
      {config.value} <span class="meaning">{meaningOf(config)}</span>
    </>
  );
}

/**
 * A table of the configurations of a topic or a broker. Default values are hidden unless the user turns them on or
 * searches.
 */
export function Configs({ configs, actionsOf }: ConfigsProps) {
  const { defaults, search } = currentRoute().query;

  return (
    <LocalList
      noun="configurations"
      advice="Everything has its default value. Choose “Show defaults” to see them."
      rows={configs.filter(({ isDefault }) => !isDefault || defaults || search)}
      keyOf={({ name }) => name}
      columns={[
        { title: 'Name', sort: (row) => row.name, kind: 'code', cell: ({ name }) => name },
        {
          title: 'Value',
          sort: ({ value }) => (/^-?\d+$/.test(value ?? '') ? Number(value) : value),
          kind: 'code',
          cell: (config) => <Value config={config} />,
        },
        {
          title: 'Set by',
          sort: ({ source }) => SOURCES[source] ?? source,
          cell: ({ source, isDefault }) => (
            <span class={isDefault ? 'quiet' : undefined}>{SOURCES[source] ?? words(source)}</span>
          ),
        },
        actionsOf !== undefined && { title: 'Actions', kind: 'actions', cell: actionsOf },
      ]}
    >
      <Switch name="defaults" label="Show defaults" />
    </LocalList>
  );
}
