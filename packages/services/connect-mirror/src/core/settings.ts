/** The settings of the three connectors. Source: MirrorConnectorConfig and its subclasses. */
import { JavaPattern, type SettingsOf, setting } from '@skarab/connector';

export const PACKAGE = 'org.apache.kafka.connect.mirror';

function checkPatterns(list: readonly string[]): string | undefined {
  try {
    new JavaPattern(list.join('|'));
    return undefined;
  } catch (error) {
    return `Invalid regex: ${(error as Error).message}`;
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
  setting.long(`${documentation} A negative value switches it off.`, { default: fallback });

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
  ...setting.string('How copies are named: with the alias of the source before the name, or with the same name.', {
    default: POLICIES[0]!,
    check: checkPolicy,
  }),
  choices: POLICIES,
};

const common = {
  enabled: setting.boolean('Whether the flow copies topics and offsets. Heartbeats do not depend on it.', {
    default: true,
  }),
  'source.cluster.alias': setting.string('The name of the cluster that is read.'),
  'target.cluster.alias': setting.string('The name of the cluster that is written.', { default: 'target' }),
  'source.cluster.bootstrap.servers': setting.string(
    'Some brokers of the source. `security.protocol`, `ssl.*` and `sasl.*` work with the same prefix.',
    { default: null, importance: 'HIGH' },
  ),
  'target.cluster.bootstrap.servers': setting.string(
    "Some brokers of the target, which must be the cluster that the worker's producer writes to. `security.protocol`, `ssl.*` and `sasl.*` work with the same prefix.",
    { default: null, importance: 'HIGH' },
  ),
  'admin.timeout.ms': setting.long('How long a request about topics, ACLs or groups may take.', {
    default: 60_000,
    min: 1,
    max: 0x7fffffff,
  }),
  'replication.policy.class': policy,
  'replication.policy.separator': setting.string('The text between the alias and the name.', { default: '.' }),
  'replication.policy.internal.topic.separator.enabled': setting.boolean(
    'Whether the names of internal topics also use that separator, instead of a dot.',
    { default: true, importance: 'LOW' },
  ),
  'forwarding.admin.class': onlyClass('The admin client.', 'org.apache.kafka.clients.admin.ForwardingAdmin'),
};

const selecting = {
  ...common,
  topics: patterns('The topics to copy, as names or regular expressions.', '.*'),
  'topics.exclude': patterns(
    'The topics not to copy, even if `topics` has them.',
    'mm2.*\\.internal,.*\\.replica,__.*',
  ),
  'topics.confined': setting.list(
    'The topics that must not leave a region, as entries `REGION:PATTERN`. Such a topic, and each copy of it, is copied only into clusters of that region.',
    { default: '', check: checkConfinements },
  ),
  'target.cluster.region': setting.string('The region of the target. Without one, it gets no confined topic.', {
    default: null,
  }),
  'topic.filter.class': onlyClass('Selects topics.', `${PACKAGE}.DefaultTopicFilter`),
  'offset-syncs.topic.location': setting.choice(
    'The cluster with the topics of offset syncs and offset runs. With `target`, nothing is written to the source.',
    ['source', 'target'],
    { default: 'source' },
  ),
  'emit.offset-syncs.enabled': setting.boolean('Whether offset syncs and runs are written. Checkpoints need them.', {
    default: true,
  }),
  'offset.runs.max': setting.int(
    'How many offset runs of a partition are kept in memory, at 24 bytes each. A group that is more than half as many runs behind may read some records again.',
    { default: 1024, min: 8, max: 16_384, importance: 'LOW' },
  ),
};

export const sourceSettings = {
  ...selecting,
  'replication.factor': replicas('The replicas of a new copy. By default, there are two, or one with a single broker.'),
  'refresh.topics.enabled': setting.boolean('Whether new topics and partitions are found.', { default: true }),
  'refresh.topics.interval.seconds': seconds('The time between searches for topics and partitions.', 600),
  'sync.topic.configs.enabled': setting.boolean('Whether copies follow the configuration of their topic.', {
    default: true,
  }),
  'sync.topic.configs.interval.seconds': seconds('The time between comparisons of configurations.', 600),
  'config.properties.exclude': patterns(
    'The configurations of topics that are neither copied nor changed.',
    'follower.replication.throttled.replicas,leader.replication.throttled.replicas,message.timestamp.difference.max.ms,' +
      'log.message.timestamp.before.max.ms,log.message.timestamp.after.max.ms,message.timestamp.type,' +
      'unclean.leader.election.enable,min.insync.replicas',
  ),
  'use.defaults.from': setting.choice(
    'Whose default a copy gets for a configuration that its topic does not set.',
    ['source', 'target'],
    { default: 'target' },
  ),
  'config.property.filter.class': onlyClass('Selects configurations.', `${PACKAGE}.DefaultConfigPropertyFilter`),
  'sync.topic.acls.enabled': setting.boolean(
    'Whether the ACLs of topics are copied, except those that allow writing.',
    {
      default: true,
    },
  ),
  'sync.topic.acls.interval.seconds': seconds('The time between comparisons of ACLs.', 600),
  'heartbeats.replication.enabled': setting.boolean('Whether heartbeats are copied even if `topics` lacks them.', {
    default: true,
  }),
  'offset-syncs.topic.replication.factor': replicas(
    'The replicas of the topics of offset syncs, runs and gaps. By default, there are three, or as many as there are brokers.',
  ),
  'offset.lag.max': setting.long(
    'After this many records, a partition gets an offset sync within half a second. After fewer, it gets one with the next commit.',
    { default: 100, min: 0 },
  ),
  'gap.policy': setting.choice(
    'What happens after records were reported that the source has lost before they were copied: the task continues, or it fails.',
    ['continue', 'fail'],
    { default: 'continue' },
  ),
  'batch.merge.bytes': setting.int(
    'Batches below this size are merged with their neighbours, and compressed again. 0 merges none. By default, the size follows from the round trip to the target.',
    { default: null, min: 0, importance: 'LOW' },
  ),
  'returning.topics': patterns(
    'The topics that another flow copies back under the same name. They are not copied, because their records would circle for ever. `skarab replicate` sets this itself.',
    '',
  ),
  'returning.topics.exclude': patterns('The exceptions from `returning.topics`.', ''),
};

export const checkpointSettings = {
  ...selecting,
  groups: patterns('The consumer groups whose offsets are translated, as names or regular expressions.', '.*'),
  'groups.exclude': patterns('The groups to leave out.', 'console-consumer-.*,connect-.*,__.*'),
  'group.filter.class': onlyClass('Selects groups.', `${PACKAGE}.DefaultGroupFilter`),
  'refresh.groups.enabled': setting.boolean('Whether new groups are found.', { default: true }),
  'refresh.groups.interval.seconds': seconds('The time between searches for groups.', 600),
  'emit.checkpoints.enabled': setting.boolean('Whether translated offsets are written as checkpoints.', {
    default: true,
  }),
  'emit.checkpoints.interval.seconds': seconds('The time between checkpoints.', 60),
  'sync.group.offsets.enabled': setting.boolean(
    'Whether translated offsets are committed in the target, for groups that have no members there.',
    { default: false },
  ),
  'sync.group.offsets.interval.seconds': seconds('The time between these commits.', 60),
  'checkpoints.topic.replication.factor': replicas(
    'The replicas of the checkpoints topic. By default, there are three, or as many as there are brokers.',
  ),
};

export const heartbeatSettings = {
  ...common,
  'emit.heartbeats.enabled': setting.boolean('Whether heartbeats are written to the target.', { default: true }),
  'emit.heartbeats.interval.seconds': seconds('The time between heartbeats.', 1),
  'heartbeats.topic.replication.factor': replicas(
    'The replicas of the heartbeats topic. By default, there are three, or as many as there are brokers.',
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
