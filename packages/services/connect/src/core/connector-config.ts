/**
 * The common connector settings, which the worker itself reads from each connector's configuration.
 * Source: ConnectorConfig, SourceConnectorConfig, SinkConnectorConfig.
 */
import { ConfigError, messageOf, reasonInvalidTopicName } from '@skarab/base';
import { JavaPattern, type Properties, setting, withoutPrefix } from '@skarab/connector';
import type { TaskSettings } from '../worker-settings.ts';
import type { PluginType } from './plugin-catalogue.ts';

/** The worker settings that a connector or task needs. It is plain data, so it can be sent to another thread. */
export interface WorkerProfile {
  readonly settings: TaskSettings;
  /** The properties that the worker passes on to clients and converters. */
  readonly properties: Properties;
  /** The distributed-mode settings, or undefined for a standalone worker. */
  readonly cluster: { readonly groupId: string; readonly offsetTopic: string } | undefined;
}

const common = { group: 'Common' } as const;
const errors = { group: 'Error Handling' } as const;
const exactlyOnce = { group: 'Exactly Once Support' } as const;
const optional = { ...common, default: null, importance: 'LOW' } as const;

const oneOf = (...choices: string[]) => ({
  check: (value: string) => (choices.includes(value) ? undefined : `String must be one of: ${choices.join(', ')}`),
});

const oneOfAnyCase = (...choices: string[]) => ({
  check: (value: string) =>
    choices.includes(value.toUpperCase())
      ? undefined
      : `String must be one of (case insensitive): ${choices.join(', ')}`,
});

const aliases = (group: string) =>
  ({
    group,
    default: '',
    importance: 'LOW',
    check: (names: readonly string[]) => (new Set(names).size < names.length ? 'Duplicate alias provided.' : undefined),
  }) as const;

function checkName(name: string): string | undefined {
  if (name === '') return 'String may not be empty';
  const controls = [...name.matchAll(/\p{Cc}/gu)].map(([character]) => character.charCodeAt(0));
  if (controls.length === 0) return undefined;
  return `String may not contain control sequences but had the following ASCII chars: ${controls.join(', ')}`;
}

export function checkPatterns(...patterns: readonly string[]): string | undefined {
  try {
    for (const pattern of patterns) new JavaPattern(pattern);
    return undefined;
  } catch (error) {
    return `Invalid regex: ${messageOf(error)}`;
  }
}

/**
 * The upper limit on `tasks.max`. Each task has its own connections and buffers, so a typo could otherwise exhaust the
 * worker's memory.
 */
export const MAX_TASKS = 1000;

const VERSION = 'The version that the plugin must have, or a range of versions in the notation of Maven.';

export const commonConfig = {
  name: setting.string('The name of the connector, which is unique in its cluster.', { ...common, check: checkName }),
  'connector.class': setting.string('The plugin, by its class name or a short name.', common),
  'connector.plugin.version': setting.string(VERSION, { ...common, default: null }),
  'tasks.max': setting.int('The maximum number of tasks for this connector.', {
    ...common,
    default: 1,
    min: 1,
    check: (count) => (count > MAX_TASKS ? `Value must be no more than ${MAX_TASKS}` : undefined),
    importance: 'HIGH',
  }),
  'tasks.max.enforce': setting.boolean('Whether a connector fails if it wants more than tasks.max tasks.', {
    ...optional,
    default: true,
  }),
  'key.converter': setting.string("The converter for keys. By default, it is the worker's.", optional),
  'key.converter.plugin.version': setting.string(VERSION, optional),
  'value.converter': setting.string("The converter for values. By default, it is the worker's.", optional),
  'value.converter.plugin.version': setting.string(VERSION, optional),
  'header.converter': setting.string("The converter for headers. By default, it is the worker's.", optional),
  'header.converter.plugin.version': setting.string(VERSION, optional),
  transforms: setting.list('The names of the transforms, in the order in which they apply.', aliases('Transforms')),
  predicates: setting.list('The names of the predicates that transforms refer to.', aliases('Predicates')),
  'config.action.reload': setting.string(
    "What happens when the value of a placeholder expires. The values of this worker's providers never do.",
    { ...optional, default: 'restart', ...oneOf('none', 'restart') },
  ),
  'errors.retry.timeout': setting.long(
    'How many milliseconds a converter or transform is retried after a retriable error. With -1, there is no limit.',
    { ...errors, default: 0 },
  ),
  'errors.retry.delay.max.ms': setting.long('The maximum delay between retries, in milliseconds.', {
    ...errors,
    default: 60_000,
  }),
  'errors.tolerance': setting.string('Whether a bad record fails the task (none), or is skipped (all).', {
    ...errors,
    default: 'none',
    ...oneOf('none', 'all'),
  }),
  'errors.log.enable': setting.boolean('Whether each bad record is logged.', { ...errors, default: false }),
  'errors.log.include.messages': setting.boolean(
    'Whether the error log includes the topic, partition and offset of a sink record, or the content of a source record.',
    { ...errors, default: false },
  ),
};

export const sourceConfig = {
  ...commonConfig,
  'topic.creation.groups': setting.list(
    'The names of the groups of topics that have their own settings topic.creation.NAME.*.',
    aliases('Topic Creation'),
  ),
  'exactly.once.support': setting.string(
    'With required, the connector is rejected unless both it and the worker support exactly-once delivery.',
    { ...exactlyOnce, default: 'requested', ...oneOfAnyCase('REQUIRED', 'REQUESTED') },
  ),
  'transaction.boundary': setting.string(
    'When a transaction ends: after each batch (poll), after a time (interval), or where the connector says (connector).',
    { ...exactlyOnce, default: 'poll', ...oneOfAnyCase('INTERVAL', 'POLL', 'CONNECTOR') },
  ),
  'transaction.boundary.interval.ms': setting.long(
    "The transaction interval for transaction.boundary=interval. By default, it is the worker's offset.flush.interval.ms.",
    {
      ...optional,
      ...exactlyOnce,
      min: 0,
    },
  ),
  'offsets.storage.topic': setting.topic("A topic for the offsets of this connector. By default, it is the worker's.", {
    ...optional,
    group: 'offsets.topic',
    check: (name) => (name === '' ? 'String must be non-empty' : undefined),
  }),
};

export const sinkConfig = {
  ...commonConfig,
  topics: setting.list('The topics to read.', {
    ...common,
    default: '',
    importance: 'HIGH',
    check: (names) => names.map(reasonInvalidTopicName).find((reason) => reason !== null),
  }),
  'topics.regex': setting.string('A regular expression for the topics to read, instead of topics.', {
    ...common,
    default: '',
    importance: 'HIGH',
    check: checkPatterns,
  }),
  'errors.deadletterqueue.topic.name': setting.topic(
    'The dead letter queue (DLQ) topic for records that fail. By default, there is none.',
    {
      ...errors,
      default: '',
    },
  ),
  'errors.deadletterqueue.topic.replication.factor': setting.short(
    'The replication factor with which the DLQ topic is created if it is missing.',
    {
      ...errors,
      default: 3,
    },
  ),
  'errors.deadletterqueue.context.headers.enable': setting.boolean(
    'Whether DLQ records get headers with their original topic, partition and offset, and with the error.',
    { ...errors, default: false },
  ),
};

/** Connector settings that only Skarab has. */
export const ownConfig = {
  'task.restart.enable': setting.boolean(
    "Whether the connector and its tasks restart by themselves after a failure. By default, the worker's setting applies.",
    { ...errors, default: null },
  ),
};

/**
 * The settings that make a transform conditional on a predicate. Every transform accepts them in addition to its own
 * settings.
 */
export const conditionConfig = {
  predicate: setting.string('The name of the predicate that decides whether the transform applies.', { default: null }),
  negate: setting.boolean('Whether the transform applies where the predicate is false.', { default: false }),
};

/** A reference from a connector configuration to a converter, transform or predicate. */
export interface PluginUse {
  /** The setting that names the plugin's class, such as `key.converter`. */
  readonly setting: string;
  readonly className: string;
  readonly type: PluginType;
  /** The plugin's own properties, with their prefix removed. */
  readonly properties: Properties;
}

export type ConverterRole = 'key' | 'value' | 'header';
export const CONVERTER_ROLES: readonly ConverterRole[] = ['header', 'key', 'value'];

/**
 * Resolves the key, value or header converter. If the connector names its own converter, it does not inherit the
 * worker's converter properties.
 */
export function converterUse(role: ConverterRole, config: Properties, worker: WorkerProfile): PluginUse {
  const name = `${role}.converter`;
  const own = config[name];
  return {
    setting: name,
    className: own ?? worker.settings[`${role}Converter`],
    type: role === 'header' ? 'header_converter' : 'converter',
    properties: withoutPrefix(own === undefined ? worker.properties : config, `${name}.`),
  };
}

export type StageList = 'transforms' | 'predicates';

export function aliasesIn(list: StageList | 'topic.creation.groups', config: Properties): string[] {
  return [...new Set(config[list]?.split(',').flatMap((alias) => alias.trim() || []))];
}

export function stageUse(list: StageList, alias: string, config: Properties): PluginUse {
  const { type: className = '', ...properties } = withoutPrefix(config, `${list}.${alias}.`);
  const type = list === 'transforms' ? 'transformation' : 'predicate';
  return { setting: `${list}.${alias}.type`, className, type, properties };
}

export function pluginUses(config: Properties, worker: WorkerProfile): PluginUse[] {
  const stages = (list: StageList) => aliasesIn(list, config).map((alias) => stageUse(list, alias, config));
  const converters = CONVERTER_ROLES.map((role) => converterUse(role, config, worker));
  return [...converters, ...stages('transforms'), ...stages('predicates')];
}

/**
 * Returns the alias of the predicate that a transform refers to.
 *
 * @throws ConfigError if `predicates` does not list it.
 */
export function requirePredicateAlias(alias: string, config: Properties): string | undefined {
  const name = `transforms.${alias}.predicate`;
  const predicate = config[name]?.trim();
  if (predicate === undefined || aliasesIn('predicates', config).includes(predicate)) return predicate;
  throw new ConfigError(name, predicate, 'The setting predicates does not list this name');
}
