/** Validates a connector configuration, without contacting any external system. Source: AbstractHerder. */
import { ConfigError, messageOf } from '@skarab/base';
import {
  JavaPattern,
  type Plugin,
  type PluginSetting,
  type PluginSettings,
  type Properties,
  readSettings,
  type SinkConnector,
  type SourceConnector,
  setting,
  withoutPrefix,
} from '@skarab/connector';
import { CLIENT_KINDS, type ClientKind, groupOfSink, reasonForbidden } from './client-properties.ts';
import {
  aliasesIn,
  CONVERTER_ROLES,
  type ConverterRole,
  conditionConfig,
  converterUse,
  ownConfig,
  type PluginUse,
  requirePredicateAlias,
  type StageList,
  sinkConfig,
  sourceConfig,
  stageUse,
  type WorkerProfile,
} from './connector-config.ts';
import { ignoredFilters } from './ignored-settings.ts';
import { type CatalogueEntry, hasVersion, type PluginCatalogue, requirePluginCode } from './plugin-catalogue.ts';
import { createsTopics, topicCreation } from './topic-creation.ts';
import { type Definition, formOf, type ValidationReport } from './validation-report.ts';

export interface ValidationContext {
  /** The configuration, with its placeholders replaced. */
  readonly config: Properties;
  readonly connector: CatalogueEntry;
  readonly worker: WorkerProfile;
  readonly plugins: PluginCatalogue;
  readonly report: ValidationReport;
  /**
   * Creates and discards a converter, transform or predicate, to surface its configuration errors.
   *
   * @throws the errors of the plugin.
   */
  instantiate(plugin: Plugin, use: PluginUse): void;
  /** Returns the errors that a Kafka client would raise for the overrides in `given`, applied on top of `inherited`. */
  clientErrors(kind: ClientKind, prefix: string, given: Properties, inherited: Properties): ConfigError[];
}

const OPTIONAL_VERSION = setting.string('The version that the plugin must have.', {
  default: null,
  importance: 'HIGH',
});

export function checkConfig(context: ValidationContext): void {
  const { config, connector, report } = context;
  const plugin = requirePluginCode<SourceConnector | SinkConnector>(connector);
  report.addAll('', plugin.kind === 'source' ? sourceConfig : sinkConfig, formOf);
  checkVersion(context, 'connector.plugin.version', connector, sourceConfig['connector.plugin.version'], formOf);
  for (const [name, declared] of Object.entries(ownConfig)) if (name in config) report.add(name, declared);
  for (const list of ['transforms', 'predicates'] as const)
    for (const alias of aliasesIn(list, config)) checkStage(context, list, alias);
  const isValid = report.addAll('', plugin.settings);
  checkFilters(context, '', connector);
  if (plugin.kind === 'sink') checkSink(context);
  else checkSource(context, plugin, isValid);
  checkOverrides(context);
  for (const role of CONVERTER_ROLES) checkConverter(context, role);
}

/**
 * Rejects undeclared settings that look like filters. Plugins from `plugin.path` are exempt, because they may read
 * settings that they do not declare.
 */
function checkFilters({ config, report, plugins }: ValidationContext, prefix: string, entry: CatalogueEntry): void {
  if (entry.module !== undefined) return;
  // MirrorMaker's three connectors usually share one configuration, so accept the settings of all three.
  const isMirror = ({ className }: CatalogueEntry): boolean => className.includes('.connect.mirror.');
  const readers = isMirror(entry) ? plugins.ofTypes(['source']).filter(isMirror) : [entry];
  const declared = new Set(readers.flatMap(({ settings }) => Object.keys(settings)));
  if (prefix === '') declared.add('transforms');
  for (const [name, message] of ignoredFilters(withoutPrefix(config, prefix), [...declared]))
    report.addError(prefix + name, message);
}

function checkVersion(
  { config, report }: ValidationContext,
  name: string,
  { className, version }: CatalogueEntry,
  declared: typeof OPTIONAL_VERSION,
  form: (name: string) => Partial<Definition>,
): void {
  report.add(name, declared, { ...form(name), default_value: version }, [version]);
  const required = config[name]?.trim() ?? '';
  if (required !== '' && !hasVersion(version, required))
    report.addError(
      name,
      `Plugin ${className} not found that matches the version range ${required}, available versions: [${version}]`,
    );
}

/** Validates a setting that names a plugin class, such as `key.converter`. Returns the plugin if it can be loaded. */
function checkClass(
  { plugins, report, config }: ValidationContext,
  { setting: name, className, type }: PluginUse,
  declared: typeof OPTIONAL_VERSION,
  form: Partial<Definition>,
): CatalogueEntry | undefined {
  const classes = plugins.ofTypes([type]).map((entry) => entry.className);
  if (!report.add(name, declared, { ...form, type: 'CLASS' }, classes)) return undefined;
  const entry = plugins.find(className, [type]);
  if (name in config) report.show(name, entry?.className ?? null);
  report.check(name, () => requirePluginCode(plugins.require(name, className, [type])));
  return entry?.plugin && entry;
}

function checkStage(context: ValidationContext, list: StageList, alias: string): void {
  const { config, report } = context;
  const use = stageUse(list, alias, config);
  // The report names the settings of each alias, which would reveal whatever a placeholder in the list resolves to.
  if (report.isProvided(list) && !(use.setting in config)) {
    report.addError(list, `Each name that the config provider returns needs the setting ${list}.NAME.type.`);
    return;
  }

  const prefix = `${list}.${alias}.`;
  const [group, kind] =
    list === 'transforms' ? [`Transforms: ${alias}`, 'Transformation'] : [`Predicates: ${alias}`, 'Predicate'];

  const form = (order: number, what: string) => {
    return { group, order_in_group: order, width: 'LONG', display_name: `${kind} ${what} for ${alias}` };
  };

  const entry = checkClass(context, use, setting.string(`The class of ${alias}.`), form(0, 'type'));
  if (entry === undefined) return;
  checkVersion(context, `${prefix}plugin.version`, entry, OPTIONAL_VERSION, () => form(1, 'version'));

  const table = inFormOrder({ ...(list === 'transforms' && conditionConfig), ...entry.plugin!.settings });
  const isValid = report.addAll(prefix, table, (name, i) => ({ group, order_in_group: i + 2, display_name: name }));
  checkFilters(context, prefix, entry);
  if (list === 'transforms') {
    report.check(`${prefix}predicate`, () => requirePredicateAlias(alias, config));
    if (`${prefix}negate` in config && !(`${prefix}predicate` in config)) {
      const message = `Config '${prefix}negate' was provided but there is no config '${prefix}predicate' defining a predicate to be negated.`;
      report.addError(use.setting, message);
    }
  }

  if (isValid) instantiate(context, entry.plugin!, use, prefix);
}

/** Sorts settings as the JVM does: required ones first, and then by importance and name. */
function inFormOrder(table: PluginSettings): PluginSettings {
  const rankOf = ([name, { defaultText, importance }]: [string, PluginSetting]): string =>
    `${Number(defaultText !== undefined)}${['HIGH', 'MEDIUM', 'LOW'].indexOf(importance)}${name}`;
  return Object.fromEntries(Object.entries(table).sort((a, b) => (rankOf(a) < rankOf(b) ? -1 : 1)));
}

function checkConverter(context: ValidationContext, role: ConverterRole): void {
  const { config, worker, report } = context;
  const use = converterUse(role, config, worker);
  const name = `${role}.converter` as const;
  const form = { ...formOf(name), default_value: worker.settings[`${role}Converter`] };
  const entry = checkClass(context, use, sourceConfig[name], form);
  if (entry === undefined) return;
  checkVersion(context, `${name}.plugin.version`, entry, sourceConfig[`${name}.plugin.version`], formOf);
  if (name in config && report.addAll(`${name}.`, entry.plugin!.settings))
    instantiate(context, entry.plugin!, use, `${name}.`);
}

function instantiate(context: ValidationContext, plugin: Plugin, use: PluginUse, prefix: string): void {
  try {
    context.instantiate(plugin, use);
  } catch (error) {
    const { option = '' } = error as Partial<ConfigError>;
    context.report.addError(Object.hasOwn(plugin.settings, option) ? prefix + option : use.setting, messageOf(error));
  }
}

function checkSink({ config, worker, report }: ValidationContext): void {
  const topics = config['topics']?.split(',').flatMap((topic) => topic.trim() || []) ?? [];
  const pattern = config['topics.regex']?.trim() ?? '';
  const deadLetterTopic = config['errors.deadletterqueue.topic.name']?.trim() ?? '';
  if ((topics.length === 0) === (pattern === '')) {
    const message =
      pattern === ''
        ? 'Must configure one of topics or topics.regex'
        : 'topics and topics.regex are mutually exclusive options, but both are set.';
    for (const name of ['topics', 'topics.regex']) report.addError(name, message);
  }

  const messageStart = `The DLQ topic '${deadLetterTopic}' may not be included in the`;
  if (topics.includes(deadLetterTopic))
    report.addError(
      'topics',
      `${messageStart} list of topics ('topics=[${topics.join(', ')}]') consumed by the connector`,
    );

  if (deadLetterTopic !== '' && report.errorCount === 0)
    report.check('topics.regex', () => {
      if (new JavaPattern(pattern).test(deadLetterTopic))
        throw new Error(
          `${messageStart} regex matching the topics ('topics.regex=${pattern}') consumed by the connector`,
        );
    });

  const name = config['name'] ?? '';
  const group = groupOfSink(name, config, worker);
  if (group !== worker.cluster?.groupId) return;

  const conflict = `conflicts with Connect worker group ${group}`;
  if ('consumer.override.group.id' in config)
    report.addError('consumer.override.group.id', `Consumer group ${group} ${conflict}`);
  else report.addError('name', `Consumer group for sink connector named ${name} ${conflict}`);
}

function checkSource({ config, worker, report }: ValidationContext, plugin: SourceConnector, isValid: boolean): void {
  const has = (name: string, value: string): boolean => config[name]?.trim().toLowerCase() === value;
  const settings = isValid ? readSettings(plugin.settings, config) : undefined;
  if (has('exactly.once.support', 'required')) {
    const addError = (message: string): void => report.addError('exactly.once.support', message);
    if (worker.settings.exactlyOnce !== 'enabled')
      addError('This worker does not have exactly-once source support enabled.');
    if (plugin.isExactlyOnce === undefined)
      addError(
        'The connector does not say whether it supports exactly-once semantics. Use the value "requested" to skip this check.',
      );
    else if (settings !== undefined && !plugin.isExactlyOnce(settings))
      addError('The connector does not support exactly-once semantics with the provided configuration.');
  }

  if (
    has('transaction.boundary', 'connector') &&
    settings !== undefined &&
    plugin.definesTransactions?.(settings) !== true
  )
    report.addError(
      'transaction.boundary',
      'The connector does not support connector-defined transaction boundaries with the given configuration. ' +
        'Please reconfigure it to use a different transaction boundary definition.',
    );

  try {
    if (worker.settings.createsTopics && createsTopics(config)) topicCreation(config);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    report.addError(error.option, error.message);
  }
}

function checkOverrides(context: ValidationContext): void {
  const { config, worker, report } = context;
  for (const kind of CLIENT_KINDS) {
    const prefix = `${kind}.override.`;
    const overrides = withoutPrefix(config, prefix);
    for (const [name, value] of Object.entries(overrides)) {
      report.show(prefix + name, value);
      const reason = reasonForbidden(name, worker.settings);
      if (reason !== undefined) report.addError(prefix + name, reason);
    }
    const inherited = withoutPrefix(worker.properties, `${kind}.`);
    for (const { option, message } of context.clientErrors(kind, prefix, overrides, inherited))
      report.addError(option, message);
  }
}
