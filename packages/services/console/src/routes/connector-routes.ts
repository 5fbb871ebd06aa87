/**
 * The connector routes, which call the Kafka Connect REST API. Reading needs the DESCRIBE permission on the cluster,
 * and changes need ALTER.
 */

import { isDeepStrictEqual } from 'node:util';
import { reasonInvalidTopicName } from '@skarab/base';
import { HIDDEN, isAddressName, mayBeSecret, redact } from '@skarab/config';
import type { Route } from '@skarab/http';
import { mapOf, maybe, object } from '@skarab/http/api';
import * as v from 'valibot';
import type { Page } from '../api/common.ts';
import type { ConnectorDetails, ConnectorOffset, ConnectorRow, Plugin, PluginSetting } from '../api/services.ts';
import { NEVER_SECRET } from '../core/connect-configs.ts';
import { CONNECTOR_ORDERS } from '../core/list-orders.ts';
import { maskTest, maskTrace } from '../core/masks.ts';
import { paginate } from '../core/paging.ts';
import { ConsoleError } from '../host/console-error.ts';
import { segment } from '../host/rest-service.ts';
import { type Api, type RequestContext, typed } from './api.ts';
import { listQuery } from './lists.ts';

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
const CHANGE = object({ config: mapOf(v.string()), former: maybe(mapOf(v.string())) });
/** The name of such a setting may suggest a secret, but a single word as its value only chooses a method. */
const CHOICE = /\.(type|method|mode|source)=\w{1,24}$/;
const ACTIONS = {
  pause: 'PUT pause',
  resume: 'PUT resume',
  stop: 'PUT stop',
  restart: 'POST restart?includeTasks=true&onlyFailed=true',
  'restart-all': 'POST restart?includeTasks=true',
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

/** Connect's texts may quote records of any topic, so all masks apply to them. */
function redactorOf({ cluster }: RequestContext): (text: string) => string {
  const isMasked = maskTest(cluster.masks.all);
  return (text) => maskTrace(redact(text), isMasked);
}

function rowOf(context: RequestContext, { name, type, connector, tasks }: Status): ConnectorRow {
  const redacted = redactorOf(context);
  const stateOf = ({ state, worker_id, trace }: State) => ({
    state,
    workerId: worker_id,
    trace: trace && redacted(trace),
  });
  return { name, type, ...stateOf(connector), tasks: tasks.map((task) => ({ id: task.id, ...stateOf(task) })) };
}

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
  return Object.values(all).map(({ status }) => rowOf(context, status));
}

const fetchDefinitions = (context: RequestContext, plugin = '') =>
  call<Definition[]>(context, 'GET', `/connector-plugins/${segment(plugin)}/config`);
const fetchConfig = (context: RequestContext, name: string) =>
  call<StringMap>(context, 'GET', `/connectors/${segment(name)}/config`);

export async function fetchConfigs(context: RequestContext): Promise<Record<string, StringMap>> {
  const all = await call<Record<string, { info: { config: StringMap } }>>(context, 'GET', '/connectors?expand=info');
  return Object.fromEntries(Object.entries(all).map(([name, { info }]) => [name, info.config]));
}

/** Only a sink has `topics` or `topics.regex`. */
export const groupOf = (name: string, config: StringMap): string | undefined =>
  config['topics'] || config['topics.regex'] ? (config['consumer.override.group.id'] ?? `connect-${name}`) : undefined;

export async function topicsOf(context: RequestContext, name: string, config: StringMap): Promise<string[]> {
  const configured = ['topics', 'topic', 'kafka.topic', 'errors.deadletterqueue.topic.name'].flatMap(
    (key) => config[key]?.split(',') ?? [],
  );
  // A worker may have topic tracking turned off.
  const used = await call<Record<string, { topics: string[] }>>(
    context,
    'GET',
    `/connectors/${segment(name)}/topics`,
  ).catch(() => undefined);
  const all = [...configured, ...(used?.[name]?.topics ?? [])].map((topic) => topic.trim());
  return [...new Set(all)].filter((topic) => reasonInvalidTopicName(topic) === null).sort();
}

/** Connect lists the allowed values of a setting only in a validation. This one names no address to connect to. */
async function fetchSettings(context: RequestContext, plugin: string): Promise<PluginSetting[]> {
  const [definitions, validated] = await Promise.all([
    fetchDefinitions(context, plugin),
    validateConfig(context, { 'connector.class': plugin, name: 'new', topics: 'new' }).catch(() => []),
  ]);
  return definitions.map((one) => settingOf(one, [], validated.find(({ name }) => name === one.name)?.choices));
}

/** Redacts the secrets in a connector configuration, because a JVM worker returns passwords in plain text. */
async function withoutSecrets(context: RequestContext, config: StringMap): Promise<StringMap> {
  const definitions = await fetchDefinitions(context, config['connector.class']).catch(() => undefined);
  const isSecret = (name: string, value: string): boolean =>
    (mayBeSecret(name, value) && !(CHOICE.test(`${name}=${value}`) && definitions?.some((one) => one.name === name))) ||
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

const pathOf = ({ param }: RequestContext): string => `/connectors/${segment(param('connector'))}`;

export function connectorRoutes({ route }: Api): Route[] {
  return [
    route(
      'GET /connectors',
      'Lists connectors',
      { query: listQuery(CONNECTOR_ORDERS), returns: typed<Page<ConnectorRow>>() },
      async (context, { query }) =>
        paginate(await listConnectors(context), ({ name }) => name, query, CONNECTOR_ORDERS),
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
        const [shown, topics] = await Promise.all([
          withoutSecrets(context, config),
          topicsOf(context, status.name, config),
        ]);
        return { ...rowOf(context, status), config: shown, topics, group: groupOf(status.name, config) };
      },
    ),
    route(
      'GET /connectors/:connector/offsets',
      'Lists the offsets of a connector',
      { returns: typed<{ offsets: ConnectorOffset[] }>() },
      async (context) => {
        const { offsets } = await call<{ offsets: Record<keyof ConnectorOffset, unknown>[] }>(
          context,
          'GET',
          `${pathOf(context)}/offsets`,
        );
        const redacted = redactorOf(context);
        const textOf = (json: unknown): string => redacted(JSON.stringify(json));
        return {
          offsets: offsets.map(({ partition, offset }) => ({ partition: textOf(partition), offset: textOf(offset) })),
        };
      },
    ),
  ];
}

export function connectorChangeRoutes({ route }: Api): Route[] {
  return [
    route('POST /connectors/:connector', 'Creates a connector', { body: CONFIG }, async (context, { body }) => {
      const name = context.param('connector');
      const { config } = await body();
      await context.change({ settings: Object.keys(config) }, () =>
        call(context, 'POST', '/connectors', { name, config }),
      );
    }),
    route('PUT /connectors/:connector', 'Configures a connector', { body: CHANGE }, async (context, { body }) => {
      const name = context.param('connector');
      const { config, former } = await body();
      const changed = former && Object.keys({ ...former, ...config }).filter((key) => former[key] !== config[key]);
      await context.change({ settings: Object.keys(config), changed }, async () => {
        if (
          former !== undefined &&
          !isDeepStrictEqual({ ...former }, await withoutSecrets(context, await fetchConfig(context, name)))
        )
          throw new ConsoleError(409, 'The connector was changed meanwhile.', 'Open the dialog again.');
        await call(context, 'PUT', `${pathOf(context)}/config`, await withSecrets(context, name, config));
      });
    }),
    route('POST /connectors/:connector/tasks/:task/restart', 'Restarts a task', {}, async (context) => {
      await context.change(undefined, () =>
        call(context, 'POST', `${pathOf(context)}/tasks/${segment(context.param('task'))}/restart`),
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
        settings: await fetchSettings(context, context.param('plugin')),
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
