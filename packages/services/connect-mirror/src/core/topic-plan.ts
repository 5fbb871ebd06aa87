/** What must change in the target, so that copies have the configurations and ACLs of their topics. A second round finds nothing to change. */
import type { AclBinding, ConfigEntry } from '@skarab/client';
import type { Filter } from './selection.ts';

export interface ConfigRules {
  readonly isExcluded: Filter;
  /** Whether a configuration that the topic does not set gets the default of the source. */
  readonly usesSourceDefaults: boolean;
}

/** Returns the configurations that a copy must set, and null for those that it must leave to the target's default. */
function wantedConfigs(source: readonly ConfigEntry[], rules: ConfigRules): [string, string | null][] {
  return source
    .filter(({ name, isReadOnly, isSensitive }) => !isReadOnly && !isSensitive && !rules.isExcluded(name))
    .filter((entry) => entry.source !== 'STATIC_BROKER_CONFIG')
    .map(({ name, value, source }) => [name, source === 'DEFAULT_CONFIG' && !rules.usesSourceDefaults ? null : value]);
}

const withValues = (configs: readonly [string, string | null][]): Record<string, string> =>
  Object.fromEntries(configs.filter((entry): entry is [string, string] => entry[1] !== null));

/** Returns the configurations of a new copy. */
export function initialConfigs(source: readonly ConfigEntry[], rules: ConfigRules): Record<string, string> {
  return withValues(wantedConfigs(source, rules));
}

/** Returns undefined if nothing differs. Configurations that the target does not know are left out. */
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
 * Returns the ACLs that the target lacks. Both lists have the literal ACLs of topics. `remoteOf` returns undefined for a topic that is not copied. Only the
 * replicator may write to a copy, so the right to write is left out, and the right to do everything becomes the right to read.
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
