/**
 * The form that creates or changes a connector. Its fields are generated from the plugin's configuration definition.
 */

import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { ConnectorDetails, Plugin, PluginSetting } from '../../src/api/services.ts';
import { ActionButton } from '../shared/action-button.tsx';
import { RequestError, request, urlOf } from '../shared/api.ts';
import { changedSettings } from '../shared/difference.tsx';
import { Field, type Values, valuesOf } from '../shared/fields.tsx';
import { ONCE, useLoaded } from '../shared/loaded.ts';
import { WhenLoaded } from '../shared/states.tsx';
import { CLASS, configOf, DRAFT, FURTHER, PASTED, SECRETS } from './connector-config.ts';

const HIDDEN = '[hidden]';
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
  const { name, type, defaultValue, documentation, isRequired, choices = [] } = setting;
  const allowed = type === 'BOOLEAN' ? ['true', 'false'] : type === 'STRING' ? choices : [];
  const options = Object.fromEntries([
    ['', `Default${defaultValue ? ` (${defaultValue})` : ''}`],
    ...[...allowed, value ?? ''].filter(Boolean).map((choice) => [choice, choice]),
  ]);

  return (
    <Field
      label={isRequired ? `${name} (required)` : name}
      name={name}
      initial={value ?? ''}
      type={/[\r\n]/.test(value ?? '') ? 'lines' : type === 'PASSWORD' ? 'password' : 'text'}
      options={allowed.length > 0 ? options : undefined}
      placeholder={defaultValue ?? undefined}
      hint={
        documentation
          ? documentation.split(/`+/).map((part, index) => (index % 2 === 1 ? <code key={index}>{part}</code> : part))
          : undefined
      }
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
            <input
              type="hidden"
              name={SECRETS}
              value={settings
                .filter(({ type }) => type === 'PASSWORD')
                .map(({ name }) => name)
                .join()}
            />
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

function NewFields({ config, errors }: { readonly config: Values; readonly errors: Values }) {
  const loaded = useLoaded<{ plugins: Plugin[] }>(urlOf(['connector-plugins']), ONCE);
  const [plugin, setPlugin] = useState(config[CLASS] ?? '');
  const optionsOf = (plugins: readonly Plugin[]): Values =>
    Object.fromEntries([
      [plugin, plugin],
      ['', 'Choose a plugin'],
      ...plugins.map((one) => [one.class, `${one.class.split('.').at(-1)} (${one.type})`]),
    ]);

  return (
    <>
      <Field label="Name" name="name" initial={config['name']} error={errors['name']} isRequired />
      <WhenLoaded loaded={loaded}>
        {({ plugins }) => (
          <Field label="Plugin" name="" options={optionsOf(plugins)} initial={plugin} onInput={setPlugin} isRequired />
        )}
      </WhenLoaded>
      {plugin && <SettingFields key={plugin} plugin={plugin} config={config} errors={errors} />}
    </>
  );
}

interface EditorProps {
  readonly connector: ConnectorDetails | undefined;
  readonly errors: Values;
  /** Gets the configuration that the dialog has started from. */
  onOpen(config: Values): void;
}

/** Edits a configuration as a form or as JSON. It ignores changes that others make while it is open. */
function Editor({ connector, errors, onOpen }: EditorProps) {
  const [{ draft, isJson, problem }, setState] = useState({
    draft: connector?.config ?? {},
    isJson: false,
    problem: '',
  });
  useLayoutEffect(() => onOpen(draft), []);
  const toggle = ({ currentTarget }: Event): void => {
    try {
      setState({ draft: configOf(valuesOf((currentTarget as HTMLButtonElement).form!)), isJson: !isJson, problem: '' });
    } catch (error) {
      setState({ draft, isJson, problem: (error as Error).message });
    }
  };

  return (
    <>
      <div class="toolbar">
        <button type="button" onClick={toggle}>
          {isJson ? 'Edit as a form' : 'Edit as JSON'}
        </button>
        <span class="warning-text">{problem}</span>
      </div>
      <input type="hidden" name={DRAFT} value={JSON.stringify(draft)} />
      {isJson ? (
        <Field
          label="JSON"
          name={PASTED}
          type="lines"
          initial={Object.keys(draft).length === 0 ? '' : JSON.stringify(draft, null, 2)}
          hint="The settings, or an object with name and config, as Connect’s REST API takes it."
          isRequired
        />
      ) : connector ? (
        <SettingFields plugin={draft[CLASS] ?? ''} config={draft} errors={errors} />
      ) : (
        <NewFields config={draft} errors={errors} />
      )}
    </>
  );
}

export function ConnectorForm({
  connector,
  isAllowed,
}: {
  readonly connector?: ConnectorDetails;
  readonly isAllowed: boolean;
}) {
  const [errors, setErrors] = useState<Values>({});
  const former = useRef<Values>({});
  const entered = (values: Values): Values => ({ ...(connector && { name: connector.name }), ...configOf(values) });

  const run = async (values: Values, signal: AbortSignal): Promise<string> => {
    signal.addEventListener('abort', () => setErrors({}));
    const config = entered(values);
    const { name } = config;
    if (!name || !config[CLASS]) throw new Error(`The connector needs a name and ${CLASS}.`);
    if (name !== (connector?.name ?? name)) throw new Error('A connector cannot be renamed.');
    if (connector === undefined && Object.values(config).includes(HIDDEN))
      throw new Error(`Replace each ${HIDDEN} with its secret.`);

    const { settings } = await request<Settings>('POST', urlOf(['connector-validation']), { config });
    const wrong = settings
      .filter((one) => one.errors.length > 0)
      .map((one) => [one.name, one.errors.join(' ')] as const);
    setErrors(Object.fromEntries(wrong));
    if (wrong.length > 0)
      throw new RequestError({ message: `Correct ${wrong.map(([name]) => name).join(', ')}.`, advice: wrong[0]![1] });
    await request(connector ? 'PUT' : 'POST', urlOf(['connectors', name]), {
      config,
      former: connector && former.current,
    });
    return `The connector ${name} was ${connector ? 'changed' : 'created'}.`;
  };

  // A password field hides what the user types, so the difference must not show it.
  const diff = (values: Values) => {
    const before = former.current;
    const isSecret = (name: string) => before[name] === HIDDEN || values[SECRETS]?.split(',').includes(name);
    const after = Object.entries(entered(values)).map(([name, value]) => [
      name,
      value !== before[name] && isSecret(name) ? '[new secret]' : value,
    ]);
    return changedSettings(before, Object.fromEntries(after));
  };

  const onOpen = (config: Values): void => {
    former.current = config;
  };
  const editor = <Editor connector={connector} errors={errors} onOpen={onOpen} />;
  const common = { isAllowed, isWide: true, run };

  return connector ? (
    <ActionButton
      {...common}
      label="Change settings"
      title={`Change ${connector.name}`}
      diff={diff}
      effect="Connect checks the settings, and then restarts the connector and its tasks with them."
    >
      {editor}
    </ActionButton>
  ) : (
    <ActionButton
      {...common}
      label="Create connector"
      title="Create a connector"
      look="primary"
      effect="Connect checks the settings, and then the connector starts to copy records."
    >
      {editor}
    </ActionButton>
  );
}
