/** The settings of the three connectors. Source: MirrorConnectorConfig and its subclasses. */
import { messageOf } from '@skarab/base';
import { JavaPattern, type SettingsOf, setting } from '@skarab/connector';

export const PACKAGE = 'org.apache.kafka.connect.mirror';

function checkPatterns(list: readonly string[]): string | undefined {
  try {
    new JavaPattern(list.join('|'));
    return undefined;
  } catch (error) {
    return `Invalid regex: ${messageOf(error)}`;
  }
}

const patterns = (documentation: string, fallback: string) =>
  setting.list(documentation, { default: fallback, check: checkPatterns });

const onlyClass = (what: string, name: string) =>
  setting.choice(`${what} Java classes cannot be loaded, so only the default is allowed.`, [name], {
    default: name,
    importance: 'LOW',
  });

const replicas = (documentation: string) =>
  setting.short(`${documentation} -1 selects the broker's default.`, { default: null, min: -1 });

const seconds = (documentation: string, fallback: number) =>
  setting.long(`${documentation} A negative value disables it.`, { default: fallback });

/** Parses an entry of `topics.confined` into its region and its topic pattern. */
export const CONFINEMENT = /^([^:\s]+)\s*:\s*(.+)$/;

function checkConfinements(list: readonly string[]): string | undefined {
  const entries = list.map((entry) => CONFINEMENT.exec(entry));
  if (entries.includes(null)) return 'each entry must be REGION:PATTERN';
  return checkPatterns(entries.map((entry) => entry![2]!));
}

const POLICIES = [`${PACKAGE}.DefaultReplicationPolicy`, `${PACKAGE}.IdentityReplicationPolicy`];

function checkPolicy(name: string): string | undefined {
  if (POLICIES.includes(name)) return undefined;
  return `Java classes cannot be loaded, so it must be one of: ${POLICIES.join(', ')}. If the class only keeps the names of topics, use the second.`;
}

const policy = {
  ...setting.string('How remote topics are named: with the source cluster alias as a prefix, or with the same name.', {
    default: POLICIES[0]!,
    check: checkPolicy,
  }),
  choices: POLICIES,
};

const common = {
  enabled: setting.boolean('Whether the flow replicates topics and offsets. Heartbeats do not depend on it.', {
    default: true,
  }),
  'source.cluster.alias': setting.string('The alias of the source cluster.'),
  'target.cluster.alias': setting.string('The alias of the target cluster.', { default: 'target' }),
  'source.cluster.bootstrap.servers': setting.string(
    'The bootstrap servers of the source cluster. `security.protocol`, `ssl.*` and `sasl.*` work with the same prefix.',
    { default: null, importance: 'HIGH' },
  ),
  'target.cluster.bootstrap.servers': setting.string(
    "The bootstrap servers of the target cluster, which must be the cluster that the worker's producer writes to. `security.protocol`, `ssl.*` and `sasl.*` work with the same prefix.",
    { default: null, importance: 'HIGH' },
  ),
  'admin.timeout.ms': setting.long('The timeout of admin requests for topics, ACLs and groups.', {
    default: 60_000,
    min: 1,
    max: 0x7fffffff,
  }),
  'replication.policy.class': policy,
  'replication.policy.separator': setting.string('The separator between the cluster alias and the topic name.', {
    default: '.',
  }),
  'replication.policy.internal.topic.separator.enabled': setting.boolean(
    'Whether the names of internal topics also use that separator, instead of a dot.',
    { default: true, importance: 'LOW' },
  ),
  'forwarding.admin.class': onlyClass('The admin client.', 'org.apache.kafka.clients.admin.ForwardingAdmin'),
};

const selecting = {
  ...common,
  topics: patterns('The topics to replicate, as names or regular expressions.', '.*'),
  'topics.exclude': patterns(
    'The topics to exclude, even if they match `topics`.',
    'mm2.*\\.internal,.*\\.replica,__.*',
  ),
  'topics.confined': setting.list(
    'The topics that must not leave a region, as entries `REGION:PATTERN`. Such a topic and its remote topics are replicated only to clusters in that region.',
    { default: '', check: checkConfinements },
  ),
  'target.cluster.region': setting.string(
    'The region of the target cluster. If it is not set, no confined topic is replicated there.',
    {
      default: null,
    },
  ),
  'topic.filter.class': onlyClass('Selects topics.', `${PACKAGE}.DefaultTopicFilter`),
  'offset-syncs.topic.location': setting.choice(
    'The cluster that hosts the offset-syncs topic. With `target`, nothing is written to the source.',
    ['source', 'target'],
    { default: 'source' },
  ),
  'emit.offset-syncs.enabled': setting.boolean(
    'Whether offset syncs and the offset map are written. Checkpoints need them.',
    {
      default: true,
    },
  ),
  'offset.runs.max': setting.int(
    'How many offset runs of a partition are kept in memory, at 24 bytes each. If there are more runs, a group may read a few percent of its lag again.',
    { default: 1024, min: 8, max: 16_384, importance: 'LOW' },
  ),
};

export const sourceSettings = {
  ...selecting,
  'replication.factor': replicas(
    'The replication factor of new remote topics. The default is 2, or 1 with a single broker.',
  ),
  'refresh.topics.enabled': setting.boolean('Whether to check periodically for new topics and partitions.', {
    default: true,
  }),
  'refresh.topics.interval.seconds': seconds('The interval between checks for new topics and partitions.', 600),
  'sync.topic.configs.enabled': setting.boolean('Whether to sync topic configurations to the remote topics.', {
    default: true,
  }),
  'sync.topic.configs.interval.seconds': seconds('The interval between syncs of topic configurations.', 600),
  'config.properties.exclude': patterns(
    'The topic configurations that are not replicated.',
    'follower.replication.throttled.replicas,leader.replication.throttled.replicas,message.timestamp.difference.max.ms,' +
      'log.message.timestamp.before.max.ms,log.message.timestamp.after.max.ms,message.timestamp.type,' +
      'unclean.leader.election.enable,min.insync.replicas',
  ),
  'use.defaults.from': setting.choice(
    'Which cluster provides the default for a configuration that the source topic does not set.',
    ['source', 'target'],
    { default: 'target' },
  ),
  'config.property.filter.class': onlyClass('Selects configurations.', `${PACKAGE}.DefaultConfigPropertyFilter`),
  'sync.topic.acls.enabled': setting.boolean(
    'Whether to sync topic ACLs to the remote topics, except ACLs that allow writing.',
    {
      default: true,
    },
  ),
  'sync.topic.acls.interval.seconds': seconds('The interval between syncs of topic ACLs.', 600),
  'heartbeats.replication.enabled': setting.boolean(
    'Whether heartbeat topics are replicated even if they do not match `topics`.',
    {
      default: true,
    },
  ),
  'offset-syncs.topic.replication.factor': replicas(
    'The replication factor of the offset-syncs, offset-map, state and gaps topics. The default is 3, or the number of brokers if that is lower.',
  ),
  'offset.lag.max': setting.long(
    'After this many records, a partition gets an offset sync within half a second. After fewer, it gets one with the next commit.',
    { default: 100, min: 0 },
  ),
  'gap.policy': setting.choice(
    'Whether a task continues or fails after it has reported a gap: offsets that are no longer available in the source.',
    ['continue', 'fail'],
    { default: 'continue' },
  ),
  'batch.merge.bytes': setting.int(
    'Batches below this size are merged with their neighbours, and compressed again. 0 merges none. By default, the size follows from the round trip to the target.',
    { default: null, min: 0, importance: 'LOW' },
  ),
  'returning.topics': patterns(
    'The topics that another flow replicates back under the same name. They are excluded, because they would form a replication cycle. `skarab replicate` sets this itself.',
    '',
  ),
  'returning.topics.exclude': patterns('The exceptions from `returning.topics`.', ''),
};

export const checkpointSettings = {
  ...selecting,
  groups: patterns('The consumer groups whose offsets are translated, as names or regular expressions.', '.*'),
  'groups.exclude': patterns('The consumer groups to exclude.', 'console-consumer-.*,connect-.*,__.*'),
  'group.filter.class': onlyClass('Selects groups.', `${PACKAGE}.DefaultGroupFilter`),
  'refresh.groups.enabled': setting.boolean('Whether to check periodically for new consumer groups.', {
    default: true,
  }),
  'refresh.groups.interval.seconds': seconds('The interval between checks for new consumer groups.', 600),
  'emit.checkpoints.enabled': setting.boolean('Whether translated offsets are written as checkpoints.', {
    default: true,
  }),
  'emit.checkpoints.interval.seconds': seconds('The interval between checkpoints.', 60),
  'sync.group.offsets.enabled': setting.boolean(
    'Whether translated offsets are committed in the target, for groups that have no members there.',
    { default: false },
  ),
  'sync.group.offsets.interval.seconds': seconds('The interval between commits of translated offsets.', 60),
  'checkpoints.topic.replication.factor': replicas(
    'The replication factor of the checkpoints topic. The default is 3, or the number of brokers if that is lower.',
  ),
};

export const heartbeatSettings = {
  ...common,
  'emit.heartbeats.enabled': setting.boolean('Whether heartbeats are written to the target.', { default: true }),
  'emit.heartbeats.interval.seconds': seconds('The interval between heartbeats.', 1),
  'heartbeats.topic.replication.factor': replicas(
    'The replication factor of the heartbeats topic. The default is 3, or the number of brokers if that is lower.',
  ),
};

export type CommonTable = typeof common;
export type SelectingSettings = SettingsOf<typeof selecting>;
export type SourceSettings = SettingsOf<typeof sourceSettings>;

const MIN_INTERVAL_MS = 100;

/** Returns the interval of a periodic activity such as `refresh.topics`, or Infinity if it is disabled. */
export function intervalMsOf<Name extends string>(
  settings: Readonly<Record<`${NoInfer<Name>}.enabled`, boolean> & Record<`${NoInfer<Name>}.interval.seconds`, number>>,
  name: Name,
): number {
  const values: Readonly<Record<string, unknown>> = settings;
  const intervalMs = Number(values[`${name}.interval.seconds`]) * 1000;
  if (values[`${name}.enabled`] === false || intervalMs < 0) return Number.POSITIVE_INFINITY;
  return Math.min(Math.max(intervalMs, MIN_INTERVAL_MS), 0x7fffffff);
}
