/**
 * The connector routes, which call the Kafka Connect REST API. Reading needs the DESCRIBE permission on the cluster,
 * and changes need ALTER.
 */
import { HIDDEN, isAddressName, mayBeSecret, redact } from '@skarab/config';
import type { Route } from '@skarab/http';
import { mapOf, object } from '@skarab/http/api';
import * as v from 'valibot';
import type { Page } from '../api/common.ts';
import type { ConnectorDetails, ConnectorRow, Plugin, PluginSetting } from '../api/services.ts';
import { NEVER_SECRET } from '../core/connect-configs.ts';
import { paginate } from '../core/paging.ts';
import { ConsoleError } from '../host/console-error.ts';
import { segment } from '../host/rest-service.ts';
import { type Api, PAGE_QUERY, type RequestContext, typed } from './api.ts';

type StringMap = Readonly<Record<string, string>>;

interface State {
  readonly state: string;
  readonly worker_id: string;
  readonly trace?: string;
}
interface Status {
  readonly name: string;
  readonly type: string;
  readonly connector: State;
  readonly tasks: readonly (State & { readonly id: number })[];
}
interface Definition extends Pick<PluginSetting, 'name' | 'type' | 'importance' | 'group' | 'documentation'> {
  readonly required: boolean;
  readonly default_value: string | null;
}
interface Validation {
  readonly configs: readonly {
    readonly definition: Definition | null;
    readonly value: { readonly name: string; readonly errors: string[]; readonly recommended_values: string[] };
  }[];
}

const UNDECLARED = {
  type: 'STRING',
  required: false,
  default_value: null,
  importance: 'LOW',
  group: null,
  documentation: '',
};
const CONFIG = object({ config: mapOf(v.string()) });
const ACTIONS = {
  pause: 'PUT pause',
  resume: 'PUT resume',
  stop: 'PUT stop',
  restart: 'POST restart?includeTasks=true&onlyFailed=true',
};

/** Checks the user's permission, and then calls Kafka Connect. */
async function call<Result>(
  { cluster, view, request }: RequestContext,
  method: string,
  path: string,
  body?: unknown,
): Promise<Result> {
  if (cluster.connect === undefined)
    throw new ConsoleError(404, 'This cluster has no Kafka Connect.', 'Set connect.url of the console.');
  await view.requirePermission(request.method === 'GET' ? 'DESCRIBE' : 'ALTER');
  return (await cluster.connect.call<Result>(method, path, body)).content;
}

const stateOf = ({ state, worker_id, trace }: State) => ({ state, workerId: worker_id, trace: trace && redact(trace) });
const rowOf = ({ name, type, connector, tasks }: Status): ConnectorRow => ({
  name,
  type,
  ...stateOf(connector),
  tasks: tasks.map((task) => ({ id: task.id, ...stateOf(task) })),
});

function settingOf(
  definition: Definition,
  errors: readonly string[] = [],
  choices: readonly string[] = [],
): PluginSetting {
  const { name, type, required, default_value, importance, group, documentation } = definition;
  return {
    name,
    type,
    isRequired: required,
    defaultValue: default_value,
    importance,
    group,
    documentation: documentation ?? '',
    choices,
    errors,
  };
}

export async function listConnectors(context: RequestContext): Promise<ConnectorRow[]> {
  const all = await call<Record<string, { status: Status }>>(context, 'GET', '/connectors?expand=status');
  return Object.values(all).map(({ status }) => rowOf(status));
}

const fetchDefinitions = (context: RequestContext, plugin = '') =>
  call<Definition[]>(context, 'GET', `/connector-plugins/${segment(plugin)}/config`);
const fetchConfig = (context: RequestContext, name: string) =>
  call<StringMap>(context, 'GET', `/connectors/${segment(name)}/config`);

/** Redacts the secrets in a connector configuration, because a JVM worker returns passwords in plain text. */
async function withoutSecrets(context: RequestContext, config: StringMap): Promise<StringMap> {
  const definitions = await fetchDefinitions(context, config['connector.class']).catch(() => undefined);
  const isSecret = (name: string, value: string): boolean =>
    mayBeSecret(name, value) ||
    (definitions?.some((one) => one.name === name && one.type === 'PASSWORD') ?? !NEVER_SECRET.test(name));
  const isPlaceholder = (value: string): boolean => /^\$\{[^}]*\}$/.test(value);
  return Object.fromEntries(
    Object.entries(config).map(([name, value]) => [
      name,
      isSecret(name, value) && !isPlaceholder(value) ? HIDDEN : value,
    ]),
  );
}

async function withSecrets(context: RequestContext, name: string, config: StringMap): Promise<StringMap> {
  if (!Object.values(config).includes(HIDDEN)) return config;
  const current = await fetchConfig(context, name);
  if (config['connector.class'] !== current['connector.class'])
    throw new ConsoleError(400, 'Hidden settings cannot be passed to another plugin.', 'Enter their values again.');
  const restored: StringMap = Object.fromEntries(
    Object.entries(config).map(([key, value]) => [key, value === HIDDEN ? (current[key] ?? value) : value]),
  );
  const moved = Object.keys({ ...current, ...restored }).find(
    (key) => isAddressName(key) && current[key] !== restored[key],
  );
  if (moved !== undefined)
    throw new ConsoleError(400, `Hidden settings cannot be kept while ${moved} changes.`, 'Enter their values again.');
  return restored;
}

async function validateConfig(context: RequestContext, config: StringMap): Promise<PluginSetting[]> {
  const path = `/connector-plugins/${segment(config['connector.class'] ?? '')}/config/validate`;
  const whole = await withSecrets(context, config['name'] ?? '', config);
  const { configs } = await call<Validation>(context, 'PUT', path, whole);
  return configs.map(({ definition, value }) =>
    settingOf(definition ?? { ...UNDECLARED, name: value.name }, value.errors, value.recommended_values),
  );
}

export function connectorRoutes({ route }: Api): Route[] {
  const pathOf = ({ param }: RequestContext): string => `/connectors/${segment(param('connector'))}`;

  return [
    route(
      'GET /connectors',
      'Lists connectors',
      { query: PAGE_QUERY, returns: typed<Page<ConnectorRow>>() },
      async (context, { query }) => paginate(await listConnectors(context), ({ name }) => name, query),
    ),
    route(
      'GET /connectors/:connector',
      'Describes a connector',
      { returns: typed<ConnectorDetails>() },
      async (context) => {
        const [status, config] = await Promise.all([
          call<Status>(context, 'GET', `${pathOf(context)}/status`),
          fetchConfig(context, context.param('connector')),
        ]);
        return { ...rowOf(status), config: await withoutSecrets(context, config) };
      },
    ),
    route('PUT /connectors/:connector', 'Configures a connector', { body: CONFIG }, async (context, { body }) => {
      const { config } = await body();
      await context.change({ settings: Object.keys(config) }, async () =>
        call(
          context,
          'PUT',
          `${pathOf(context)}/config`,
          await withSecrets(context, context.param('connector'), config),
        ),
      );
    }),
    route('DELETE /connectors/:connector', 'Deletes a connector', {}, (context) =>
      context.change(undefined, () => call<undefined>(context, 'DELETE', pathOf(context))),
    ),
    ...Object.entries(ACTIONS).map(([action, request]) =>
      route(`POST /connectors/:connector/${action}`, `Tells a connector to ${action}`, {}, async (context) => {
        const [method, path] = request.split(' ');
        await context.change(undefined, () => call(context, method!, `${pathOf(context)}/${path}`));
      }),
    ),
  ];
}

export function pluginRoutes({ route }: Api): Route[] {
  const settings = typed<{ settings: PluginSetting[] }>();

  return [
    route('GET /connector-plugins', 'Lists plugins', { returns: typed<{ plugins: Plugin[] }>() }, async (context) => ({
      plugins: await call<Plugin[]>(context, 'GET', '/connector-plugins'),
    })),
    route(
      'GET /connector-plugins/:plugin',
      'Lists the settings of a plugin',
      { returns: settings },
      async (context) => ({
        settings: (await fetchDefinitions(context, context.param('plugin'))).map((definition) => settingOf(definition)),
      }),
    ),
    route(
      'POST /connector-validation',
      'Validates the settings of a connector',
      { body: CONFIG, returns: settings },
      async (context, { body }) => {
        const { config } = await body();
        // Validation is audited like a change, because the worker connects to the addresses in the settings.
        return {
          settings: await context.change({ plugin: config['connector.class'], settings: Object.keys(config) }, () =>
            validateConfig(context, config),
          ),
        };
      },
    ),
  ];
}
