/**
 * Computes the changes that copy the configurations and ACLs of source topics to their remote topics. Once the changes
 * are applied, a second run finds none.
 */
import type { AclBinding, ConfigEntry } from '@skarab/client';
import type { Filter } from './selection.ts';

export interface ConfigRules {
  readonly isExcluded: Filter;
  /**
   * Decides what happens to a configuration that the source topic does not set. If true, the remote topic gets the
   * source cluster's default. If false, it gets the target cluster's default.
   */
  readonly usesSourceDefaults: boolean;
}

/**
 * MirrorMaker 2 leaves out what the source's brokers set in their files. For these configurations, that would let the
 * target delete records that the source keeps.
 */
const RETENTION = /^(retention\.(ms|bytes)|cleanup\.policy)$/;

/**
 * Returns the configurations that the remote topic should have. A null value means that the target cluster's default
 * should apply.
 */
function wantedConfigs(source: readonly ConfigEntry[], rules: ConfigRules): [string, string | null][] {
  return source
    .filter(({ name, isReadOnly, isSensitive }) => !isReadOnly && !isSensitive && !rules.isExcluded(name))
    .filter((entry) => entry.source !== 'STATIC_BROKER_CONFIG' || RETENTION.test(entry.name))
    .map(({ name, value, source }) => [name, source === 'DEFAULT_CONFIG' && !rules.usesSourceDefaults ? null : value]);
}

const withValues = (configs: readonly [string, string | null][]): Record<string, string> =>
  Object.fromEntries(configs.filter((entry): entry is [string, string] => entry[1] !== null));

/** Returns the configurations with which a remote topic is created. */
export function initialConfigs(source: readonly ConfigEntry[], rules: ConfigRules): Record<string, string> {
  return withValues(wantedConfigs(source, rules));
}

/**
 * Returns the configurations to set and delete on a remote topic, or undefined if nothing differs. Configurations that
 * the target cluster does not know are skipped.
 */
export function configChange(
  source: readonly ConfigEntry[],
  target: readonly ConfigEntry[],
  rules: ConfigRules,
): { readonly set: Record<string, string>; readonly delete: string[] } | undefined {
  const present = new Map(target.map((entry) => [entry.name, entry]));
  const differing = wantedConfigs(source, rules).filter(([name, value]) => {
    const entry = present.get(name);
    if (entry === undefined) return false;
    return value === null ? entry.source === 'DYNAMIC_TOPIC_CONFIG' : entry.value !== value;
  });
  if (differing.length === 0) return undefined;
  return { set: withValues(differing), delete: differing.filter(([, value]) => value === null).map(([name]) => name) };
}

const keyOf = (acl: AclBinding): string =>
  JSON.stringify([acl.resourceName, acl.principal, acl.host, acl.operation, acl.permissionType]);

/**
 * Returns the literal topic ACLs that must be created in the target cluster. `remoteOf` maps a topic to its remote
 * name, or to undefined if it is not replicated.
 *
 * Only the replicator may write to a remote topic, so ALLOW WRITE is skipped and ALLOW ALL is downgraded to READ.
 */
export function missingAcls(
  source: readonly AclBinding[],
  target: readonly AclBinding[],
  remoteOf: (topic: string) => string | undefined,
): AclBinding[] {
  const present = new Set(target.map(keyOf));
  return source.flatMap((acl) => {
    const resourceName = remoteOf(acl.resourceName);
    const allows = acl.permissionType === 'ALLOW' ? acl.operation : undefined;
    if (resourceName === undefined || allows === 'WRITE') return [];
    const wanted: AclBinding = { ...acl, resourceName, operation: allows === 'ALL' ? 'READ' : acl.operation };
    if (present.has(keyOf(wanted))) return [];
    present.add(keyOf(wanted));
    return [wanted];
  });
}
