/** Decides which topics a flow replicates. */
import { JavaPattern, type SettingsOf } from '@skarab/connector';
import { Naming } from './naming.ts';
import { CONFINEMENT, type CommonTable, type SelectingSettings, type SourceSettings } from './settings.ts';

export type Filter = (name: string) => boolean;

/** Returns a filter that accepts a name if it matches one of the `included` patterns and none of the `excluded` ones. */
export function filterOf(included: readonly string[], excluded: readonly string[] = []): Filter {
  const [yes, no] = [included, excluded].map((list) =>
    list.length === 0 ? undefined : new JavaPattern(list.join('|')),
  );
  return (name) => yes?.test(name) === true && no?.test(name) !== true;
}

export function namingOf(settings: SettingsOf<CommonTable>): Naming {
  const separator = settings['replication.policy.separator'];
  return new Naming({
    source: settings['source.cluster.alias'],
    isIdentity: settings['replication.policy.class'].endsWith('.IdentityReplicationPolicy'),
    separator,
    internalSeparator: settings['replication.policy.internal.topic.separator.enabled'] ? separator : '.',
  });
}

/** Returns a filter that matches topics that `topics.confined` restricts to a region other than the target's. It also matches remote topics of such topics. */
export function confinementOf(settings: SelectingSettings): Filter {
  const naming = namingOf(settings);
  const entries = settings['topics.confined'].map((entry) => CONFINEMENT.exec(entry)!);
  const foreign = entries.filter(([, region]) => region !== settings['target.cluster.region']);
  const matches = filterOf(foreign.map((entry) => entry[2]!));
  return (topic) => matches(topic) || naming.prefixes(topic).some((origin) => matches(origin.topic));
}

/**
 * What a flow does with a topic.
 *
 * - `copied`: it is replicated.
 * - `ignored`: it is not selected, is internal, or originally came from the target cluster.
 * - `confined`: it is selected, but must not leave its region.
 * - `returning`: it is selected, but the opposite flow would replicate it back in an endless cycle.
 */
export type Verdict = 'copied' | 'ignored' | 'confined' | 'returning';

export function selectionOf(settings: SourceSettings): (topic: string) => Verdict {
  const naming = namingOf(settings);
  const isListed = filterOf(settings.topics, settings['topics.exclude']);
  const isConfined = confinementOf(settings);
  const returns = filterOf(settings['returning.topics'], settings['returning.topics.exclude']);
  return (topic) => {
    const isWanted = isListed(topic) || (settings['heartbeats.replication.enabled'] && naming.isHeartbeats(topic));
    const isFromTarget = naming.origins(topic).some(({ cluster }) => cluster === settings['target.cluster.alias']);
    if (!isWanted || isFromTarget || naming.isInternal(topic)) return 'ignored';
    if (isConfined(topic)) return 'confined';
    return naming.remote(topic) === topic && returns(topic) ? 'returning' : 'copied';
  };
}

/** Returns the names of the offset-syncs and offset-runs topics, and which cluster hosts them. */
export function offsetTopicsOf(settings: SelectingSettings) {
  const side = settings['offset-syncs.topic.location'];
  const other = settings[side === 'source' ? 'target.cluster.alias' : 'source.cluster.alias'];
  const naming = namingOf(settings);
  return { side, syncs: naming.syncsTopic(other), runs: naming.runsTopic(other) };
}
