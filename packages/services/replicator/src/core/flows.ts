/** Derives the configurations of workers and connectors from `mm2.properties`. Source: MirrorMakerConfig. */
import { ConfigError } from '@skarab/base';
import { plugins } from '@skarab/connect-mirror';
import { clientProperties, isConnectionProperty, sourceSettings } from '@skarab/connect-mirror/flow';
import { type Properties, withoutPrefix } from '@skarab/connector';

/** A replication flow, identified by the aliases of its source and target clusters. */
export interface Flow {
  readonly source: string;
  readonly target: string;
}

export const nameOfFlow = ({ source, target }: Flow): string => `${source}->${target}`;

const BYTE_ARRAYS = 'org.apache.kafka.connect.converters.ByteArrayConverter';
const CLIENT_PROPERTY = /^(producer|consumer|admin)/;
/**
 * Matches the unprefixed properties that are passed to workers. `CONNECTOR_PROPERTY` matches the unprefixed properties
 * that are passed to connectors in addition to MirrorMaker's own settings.
 */
const WORKER_PROPERTY =
  /^((offset|config|status)\.storage|(key|value|header)\.converter|task|worker|config\.providers)/;
const CONNECTOR_PROPERTY =
  /^(tasks\.max(\.enforce)?|(key|value|header)\.converter|transforms|predicates|config\.action\.reload|errors\..+|config\.providers.*)$/;
/** Additional connector properties that take effect only with a flow prefix, such as `A->B.`. */
const FLOW_ONLY_PROPERTY =
  /^(source|target|consumer|producer|admin|transforms|predicates|(key|value|header)\.converter|topic\.creation|exactly\.once(?!\.source)|transaction|offsets\.storage|task\.restart)\./;
const PROCESS_PROPERTY = /^(clusters$|dedicated\.mode\.enable\.internal\.rest$|listeners|rest\.advertised\.)/;
/** Matches the HTTP server properties that are common to all Skarab services. */
export const HTTP_PROPERTY =
  /^(authentication\.(method|realm|users\.file|roles|scopes)|allowed\.hosts|trusted\.proxies|rest\.extension\.classes)$/;
const SETTINGS = new Set(plugins.flatMap(({ settings }) => Object.keys(settings)));

const picked = (properties: Properties, isWanted: (name: string) => boolean): Properties =>
  Object.fromEntries(Object.entries(properties).filter(([name]) => isWanted(name)));

export const isTrue = (value: string | undefined): boolean => value?.trim().toLowerCase() === 'true';

/**
 * Returns the cluster aliases in the property `clusters`.
 *
 * @throws ConfigError
 */
function parseAliases(file: Properties): string[] {
  const aliases = (file['clusters'] ?? '').split(',').map((alias) => alias.trim());
  if (!aliases.includes('')) return [...new Set(aliases)];
  throw new ConfigError(
    'clusters',
    null,
    '',
    'The property clusters must list the aliases of the clusters, such as: clusters = A, B',
  );
}

const emitsHeartbeats = (file: Properties, flow: Flow): boolean =>
  isTrue(file[`${nameOfFlow(flow)}.emit.heartbeats.enabled`] ?? file['emit.heartbeats.enabled'] ?? 'true');

/**
 * Whether a flow replicates topics. As on the JVM, an unprefixed `enabled` applies only to flows that emit heartbeats.
 */
export const isEnabled = (file: Properties, flow: Flow): boolean =>
  isTrue(file[`${nameOfFlow(flow)}.enabled`] ?? (emitsHeartbeats(file, flow) ? file['enabled'] : undefined));

/**
 * Returns the flows whose target is in `targets`, or all flows if that list is empty. A disabled flow is included if it
 * emits heartbeats.
 *
 * @throws ConfigError
 */
export function parseFlows(file: Properties, targets: readonly string[] = []): Flow[] {
  const aliases = parseAliases(file);
  const unknown = targets.find((target) => !aliases.includes(target));
  if (unknown !== undefined) throw new ConfigError('clusters', unknown, `the file has only ${aliases.join(', ')}`);

  const flows = aliases
    .flatMap((source) => (targets.length > 0 ? [...new Set(targets)] : aliases).map((target) => ({ source, target })))
    .filter((flow) => flow.source !== flow.target && (isEnabled(file, flow) || emitsHeartbeats(file, flow)));
  if (flows.length === 0)
    throw new ConfigError(
      'enabled',
      null,
      '',
      'No source->target replication flows. Enable one, such as: A->B.enabled = true',
    );

  const needsSource = (flow: Flow): boolean =>
    isEnabled(file, flow) &&
    !('bootstrap.servers' in clientProperties(connectorProperties(file, flow), 'source', 'consumer', ''));

  for (const alias of flows.flatMap((flow) => (needsSource(flow) ? [flow.source, flow.target] : [flow.target]))) {
    const name = `${alias}.bootstrap.servers`;
    if ((file[name] ?? file['bootstrap.servers']) === undefined)
      throw new ConfigError(name, null, '', `Missing required configuration "${name}"`);
  }

  return flows;
}

/**
 * Returns the file's properties for one flow. In the result, `config.providers` lists all config providers that apply:
 * the flow's own, its target cluster's, and the unprefixed ones.
 */
export function withFlowProviders(file: Properties, flow: Flow): Properties {
  const scopes = [`${flow.target}.`, '', `${nameOfFlow(flow)}.`].map((prefix) =>
    picked(withoutPrefix(file, prefix), (name) => name.startsWith('config.providers')),
  );
  const names = new Set(scopes.flatMap((scope) => scope['config.providers']?.match(/[^\s,]+/g) ?? []));
  return names.size === 0 ? file : Object.assign({}, file, ...scopes, { 'config.providers': [...names].join() });
}

/**
 * Returns a cluster's properties without the alias prefix. Connection properties are also repeated under `producer.`,
 * `consumer.` and `admin.`.
 */
function clusterProperties(file: Properties, alias: string): Properties {
  const own = { ...picked(file, isConnectionProperty), ...withoutPrefix(file, `${alias}.`) };
  const shared = Object.entries(picked(own, isConnectionProperty)).flatMap(([name, value]) =>
    ['producer', 'consumer', 'admin'].map((kind) => [`${kind}.${name}`, value]),
  );
  return { ...Object.fromEntries(shared), ...own };
}

/** Returns the properties of a flow's Connect worker, which uses the target cluster. */
export function workerProperties(file: Properties, flow: Flow): Properties {
  const { source, target } = flow;

  return {
    'client.id': nameOfFlow(flow),
    'group.id': `${source}-mm2`,
    'offset.storage.topic': `mm2-offsets.${source}.internal`,
    'status.storage.topic': `mm2-status.${source}.internal`,
    'config.storage.topic': `mm2-configs.${source}.internal`,
    'key.converter': BYTE_ARRAYS,
    'value.converter': BYTE_ARRAYS,
    'header.converter': BYTE_ARRAYS,
    // Restart failed tasks automatically, because there is no REST API to do it by hand.
    'task.restart.enable': 'true',
    // Large enough for one produce request to carry the batches of several partitions.
    'producer.max.request.size': String(8 * 1024 * 1024),
    ...clusterProperties(file, target),
    ...picked(file, (name) => WORKER_PROPERTY.test(name)),
    // As on the JVM, the file's author is trusted to override any client property and to name any file or URL.
    // The brokers are listed explicitly, so that their clients may use the process's JAAS file and Kerberos ticket
    // cache.
    'connector.allowed.paths': '/',
    'connector.allowed.urls': [
      '*',
      ...Object.values(picked(file, (name) => name.endsWith('bootstrap.servers'))),
    ].join(),
    'connector.allowed.oauthbearer.urls': '*',
    'connector.client.config.override.policy': 'All',
  };
}

/**
 * Returns the configuration that a flow's three connectors share, without `name` and `connector.class`. `resolved` is
 * the file with its placeholders resolved.
 */
export function connectorProperties(file: Properties, flow: Flow, resolved = file): Properties {
  const ofSide = (side: keyof Flow): [string, string][] =>
    Object.entries(clusterProperties(file, flow[side])).map(([name, value]) => [
      CLIENT_PROPERTY.test(name) ? `${side}.${name}` : `${side}.cluster.${name}`,
      value,
    ]);
  return {
    'source.cluster.alias': flow.source,
    'target.cluster.alias': flow.target,
    ...sharedSettings(file),
    ...Object.fromEntries([...ofSide('source'), ...ofSide('target')]),
    ...(isCopiedBack(resolved, flow) ? returningTopics(file, flow) : {}),
    ...withoutPrefix(file, `${nameOfFlow(flow)}.`),
    // Normalize the value: anything but `true` means false, even `true` followed by a comment.
    enabled: String(isEnabled(resolved, flow)),
  };
}

const sharedSettings = (file: Properties): Properties =>
  picked(file, (name) => SETTINGS.has(name) || CONNECTOR_PROPERTY.test(name));

const oppositeSettings = (file: Properties, { source, target }: Flow): Properties => ({
  ...sharedSettings(file),
  ...withoutPrefix(file, `${target}->${source}.`),
});

/** Whether the opposite flow is enabled and replicates topics without adding a prefix. */
function isCopiedBack(file: Properties, flow: Flow): boolean {
  const back = oppositeSettings(file, flow);
  const prefix = `${back['source.cluster.alias'] ?? flow.target}${back['replication.policy.separator'] ?? '.'}`;
  const keepsNames = /IdentityReplicationPolicy\s*$/.test(back['replication.policy.class'] ?? '') || prefix === '';
  return keepsNames && isEnabled(file, { source: flow.target, target: flow.source });
}

/**
 * Returns the topic filters of the flow in the opposite direction. If topics get no prefixes, a topic's name does not
 * show that the topic came from the target. The filters are then the only way to prevent a cycle.
 */
function returningTopics(file: Properties, flow: Flow): Properties {
  const back = oppositeSettings(file, flow);
  const listOf = (name: 'topics' | 'topics.exclude'): string => back[name] ?? sourceSettings[name].defaultText!;
  return { 'returning.topics': listOf('topics'), 'returning.topics.exclude': listOf('topics.exclude') };
}

/**
 * Returns the properties that have no effect, either in Skarab or on the JVM.
 *
 * @throws ConfigError if such a property looks like a misspelled `topics.confined`.
 */
export function ignoredProperties(file: Properties): string[] {
  const aliases = parseAliases(file);
  const flows = aliases.flatMap((source) => aliases.map((target) => `${source}->${target}.`));
  for (const name of Object.keys(file))
    if (/confin/.test(name) && !['', ...flows].some((prefix) => name === `${prefix}topics.confined`))
      throw new ConfigError(name, null, '', `${name} would have no effect; did you mean topics.confined?`);
  const clusters = aliases.map((alias) => `${alias}.`);
  const after = (prefixes: readonly string[], name: string): string[] =>
    prefixes.filter((prefix) => name.startsWith(prefix)).map((prefix) => name.slice(prefix.length));
  const isKnown = (name: string): boolean =>
    SETTINGS.has(name) ||
    isConnectionProperty(name) ||
    [WORKER_PROPERTY, CONNECTOR_PROPERTY, PROCESS_PROPERTY, HTTP_PROPERTY].some((one) => one.test(name)) ||
    after(flows, name).some(
      (rest) => SETTINGS.has(rest) || CONNECTOR_PROPERTY.test(rest) || FLOW_ONLY_PROPERTY.test(rest),
    ) ||
    after(clusters, name).some((rest) => !SETTINGS.has(rest));
  return Object.keys(file).filter((name) => !isKnown(name));
}

/**
 * Rejects an ignored property that looks like a topic or group filter, because ignoring it would replicate data that
 * the user meant to exclude.
 *
 * @throws ConfigError
 */
function checkExclusion(name: string, value: string): void {
  const renamed = name.replace(/(topics|groups|config\.properties)\.blacklist$/, '$1.exclude');
  const isFilter =
    /(^|[.>])(topics?|groups?)([._-](exclu\w*|(black|white|block|allow|deny)list|include|regex|pattern))?$/i.test(name);
  if (value.trim() === '' || (!isFilter && renamed === name)) return;
  const advice =
    renamed === name
      ? 'Write SOURCE->TARGET.topics, .topics.exclude, .groups or .groups.exclude'
      : `Rename it to ${renamed}`;
  throw new ConfigError(
    name,
    null,
    '',
    `${name} would have no effect, and more would be replicated than intended. ${advice}.`,
  );
}

/**
 * Returns warnings about a valid file, such as properties that have no effect.
 *
 * @throws ConfigError
 */
export function collectWarnings(file: Properties): string[] {
  // A PEM key without line continuations is parsed as property names. Fail early, so that the warnings below do not log
  // the key.
  if ('-----END' in file)
    throw new ConfigError(
      'ssl.keystore.key',
      null,
      '',
      'Each line of a key or certificate but the last must end with a backslash',
    );
  const warnings = ignoredProperties(file).map((name) => {
    checkExclusion(name, file[name]!);
    return `${name} has no effect`;
  });
  const aliases = parseAliases(file);
  if (aliases.some((source) => aliases.some((target) => isEnabled(file, { source, target })))) return warnings;
  return [...warnings, 'No flow is enabled, so nothing is replicated. Add a line such as: A->B.enabled = true'];
}
