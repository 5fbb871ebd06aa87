/** Decides which topics a flow replicates. */
import { JavaPattern, type SettingsOf } from '@skarab/connector';
import { ReplicationPolicy } from './replication-policy.ts';
import { CONFINEMENT, type CommonTable, type SelectingSettings, type SourceSettings } from './settings.ts';

export type Filter = (name: string) => boolean;

/**
 * Returns a filter that accepts a name if it matches one of the `included` patterns and none of the `excluded` ones.
 */
export function createFilter(included: readonly string[], excluded: readonly string[] = []): Filter {
  const [yes, no] = [included, excluded].map((list) =>
    list.length === 0 ? undefined : new JavaPattern(list.join('|')),
  );
  return (name) => yes?.test(name) === true && no?.test(name) !== true;
}

export function createReplicationPolicy(settings: SettingsOf<CommonTable>): ReplicationPolicy {
  const separator = settings['replication.policy.separator'];
  return new ReplicationPolicy({
    source: settings['source.cluster.alias'],
    isIdentity: settings['replication.policy.class'].endsWith('.IdentityReplicationPolicy'),
    separator,
    internalSeparator: settings['replication.policy.internal.topic.separator.enabled'] ? separator : '.',
  });
}

/**
 * Returns a filter for the topics that must not be replicated to the target, because `topics.confined` restricts them
 * to another region. It also matches their remote topics.
 */
export function createConfinementFilter(settings: SelectingSettings): Filter {
  const policy = createReplicationPolicy(settings);
  const entries = settings['topics.confined'].map((entry) => CONFINEMENT.exec(entry)!);
  const otherRegions = entries.filter(([, region]) => region !== settings['target.cluster.region']);
  const matches = createFilter(otherRegions.map((entry) => entry[2]!));
  return (topic) => matches(topic) || policy.prefixes(topic).some((origin) => matches(origin.topic));
}

/**
 * What a flow does with a topic.
 *
 * - `copied`: it is replicated.
 * - `ignored`: it is not selected, is internal, or originally came from the target cluster.
 * - `confined`: it is selected, but must not leave its region.
 * - `returning`: it is selected, but the opposite flow would replicate it back in an endless cycle.
 */
export type TopicDecision = 'copied' | 'ignored' | 'confined' | 'returning';

export function createTopicClassifier(settings: SourceSettings): (topic: string) => TopicDecision {
  const policy = createReplicationPolicy(settings);
  const isListed = createFilter(settings.topics, settings['topics.exclude']);
  const isConfined = createConfinementFilter(settings);
  const returns = createFilter(settings['returning.topics'], settings['returning.topics.exclude']);
  return (topic) => {
    const isWanted = isListed(topic) || (settings['heartbeats.replication.enabled'] && policy.isHeartbeats(topic));
    const isFromTarget = policy
      .upstreamTopics(topic)
      .some(({ cluster }) => cluster === settings['target.cluster.alias']);
    if (!isWanted || isFromTarget || policy.isInternal(topic)) return 'ignored';
    if (isConfined(topic)) return 'confined';
    return policy.remote(topic) === topic && returns(topic) ? 'returning' : 'copied';
  };
}

/** Returns the name of the offset-syncs topic, and which cluster hosts it. */
export function locateSyncsTopic(settings: SelectingSettings) {
  const side = settings['offset-syncs.topic.location'];
  const other = settings[side === 'source' ? 'target.cluster.alias' : 'source.cluster.alias'];
  return { side, topic: createReplicationPolicy(settings).syncsTopic(other) };
}
