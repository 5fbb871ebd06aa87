/**
 * The form that creates or changes a connector. Its fields are generated from the plugin's configuration definition.
 */
import { useState } from 'preact/hooks';
import type { Page } from '../../src/api/common.ts';
import type { ConnectorDetails, ConnectorRow, Plugin, PluginSetting } from '../../src/api/services.ts';
import { ActionButton } from '../shared/action-button.tsx';
import { RequestError, request, urlOf } from '../shared/api.ts';
import { Field, parseSettings, type Values } from '../shared/fields.tsx';
import { ONCE, useLoaded } from '../shared/loaded.ts';
import { WhenLoaded } from '../shared/states.tsx';

const CLASS = 'connector.class';
/** The name of the free-text form field for settings that the plugin does not declare. */
const FURTHER = 'further settings';
/**
 * The settings that every connector has, but that are rarely used. The form hides them at first, even if their
 * importance is HIGH.
 */
const COMMON = /^(transforms|predicates|errors\.|config\.action|header\.converter|tasks\.max\.enforce)|\.version$/;

type Settings = { readonly settings: readonly PluginSetting[] };
type Setting = Pick<PluginSetting, 'name'> & Partial<PluginSetting>;

function SettingField({
  setting,
  value,
  error,
}: {
  readonly setting: Setting;
  readonly value: string | undefined;
  readonly error: string | undefined;
}) {
  const { name, type, defaultValue, documentation, isRequired } = setting;
  const isChoice = type === 'BOOLEAN' && ['', 'true', 'false'].includes(value ?? '');

  return (
    <Field
      label={isRequired ? `${name} (required)` : name}
      name={name}
      initial={value}
      type={value?.includes('\n') ? 'lines' : type === 'PASSWORD' ? 'password' : 'text'}
      options={
        isChoice
          ? { '': `Default${defaultValue ? ` (${defaultValue})` : ''}`, true: 'true', false: 'false' }
          : undefined
      }
      placeholder={defaultValue ?? undefined}
      hint={documentation}
      error={error}
    />
  );
}

function SettingFields({
  plugin,
  config,
  errors,
}: {
  readonly plugin: string;
  readonly config: Values;
  readonly errors: Values;
}) {
  const loaded = useLoaded<Settings>(urlOf(['connector-plugins', plugin]), ONCE);
  const fieldOf = (setting: Setting) => (
    <SettingField key={setting.name} setting={setting} value={config[setting.name]} error={errors[setting.name]} />
  );
  const isMain = ({ name, isRequired, importance }: Setting): boolean =>
    name in config || isRequired === true || (importance === 'HIGH' && !COMMON.test(name));

  return (
    <WhenLoaded loaded={loaded}>
      {({ settings }) => {
        const all = new Map<string, Setting>(
          [...Object.keys(config).map((name) => ({ name })), ...settings].map((one) => [one.name, one]),
        );
        const shown = [...all.values()].filter(({ name }) => name !== 'name' && name !== CLASS);
        const rest = shown.filter((one) => !isMain(one));

        return (
          <>
            <input type="hidden" name={CLASS} value={plugin} />
            {shown.filter(isMain).map(fieldOf)}
            <details open={rest.some(({ name }) => name in errors) || undefined}>
              <summary>{rest.length} more settings</summary>
              <div class="stack">{rest.map(fieldOf)}</div>
            </details>
            <Field
              label="Further settings"
              name={FURTHER}
              type="lines"
              hint="Settings of converters and SMTs: one name=value on each line."
            />
          </>
        );
      }}
    </WhenLoaded>
  );
}

function NewFields({ errors }: { readonly errors: Values }) {
  const loaded = useLoaded<{ plugins: Plugin[] }>(urlOf(['connector-plugins']), ONCE);
  const [plugin, setPlugin] = useState('');
  const optionsOf = (plugins: readonly Plugin[]): Values =>
    Object.fromEntries([
      ['', 'Choose a plugin'],
      ...plugins.map((one) => [one.class, `${one.class.split('.').at(-1)} (${one.type})`]),
    ]);

  return (
    <>
      <Field label="Name" name="name" error={errors['name']} isRequired />
      <WhenLoaded loaded={loaded}>
        {({ plugins }) => (
          <Field label="Plugin" name="" options={optionsOf(plugins)} initial={plugin} onInput={setPlugin} isRequired />
        )}
      </WhenLoaded>
      {plugin && <SettingFields key={plugin} plugin={plugin} config={{}} errors={errors} />}
    </>
  );
}

/**
 * Throws if a connector of this name exists, because the PUT request that creates a connector would silently replace
 * it.
 */
async function rejectIfExists(name: string): Promise<void> {
  const { rows } = await request<Page<ConnectorRow>>('GET', urlOf(['connectors'], { search: name, limit: 200 }));
  if (rows.some((row) => row.name === name))
    throw new RequestError({ message: `The connector ${name} exists.`, advice: 'Choose another name.' });
}

export function ConnectorForm({
  connector,
  isAllowed,
}: {
  readonly connector?: ConnectorDetails;
  readonly isAllowed: boolean;
}) {
  const [errors, setErrors] = useState<Values>({});

  const run = async ({ [FURTHER]: further, ...values }: Values, signal: AbortSignal): Promise<string> => {
    signal.addEventListener('abort', () => setErrors({}));
    if (!(CLASS in values)) throw new Error('Wait until the settings of the plugin are shown.');
    const name = connector?.name ?? values['name']!;
    const given = Object.entries(values).filter(([key, value]) => value !== '' || connector?.config[key] === '');
    const config = { ...Object.fromEntries(given), ...parseSettings(further), name };
    const { settings } = await request<Settings>('POST', urlOf(['connector-validation']), { config });
    const wrong = settings
      .filter((one) => one.errors.length > 0)
      .map((one) => [one.name, one.errors.join(' ')] as const);
    setErrors(Object.fromEntries(wrong));
    if (wrong.length > 0)
      throw new RequestError({ message: `Correct ${wrong.map(([name]) => name).join(', ')}.`, advice: wrong[0]![1] });
    if (connector === undefined) await rejectIfExists(name);
    await request('PUT', urlOf(['connectors', name]), { config });
    return `The connector ${name} was ${connector ? 'changed' : 'created'}.`;
  };

  const common = { isAllowed, isWide: true, run };

  return connector ? (
    <ActionButton
      {...common}
      label="Change settings"
      title={`Change ${connector.name}`}
      effect="Connect checks the settings, and then restarts the connector and its tasks with them."
    >
      <SettingFields plugin={connector.config[CLASS] ?? ''} config={connector.config} errors={errors} />
    </ActionButton>
  ) : (
    <ActionButton
      {...common}
      label="Create connector"
      title="Create a connector"
      look="primary"
      effect="Connect checks the settings, and then the connector starts to copy records."
    >
      <NewFields errors={errors} />
    </ActionButton>
  );
}
