/** `--describe` of `skarab configs`. */
import { KafkaError, StateError } from '@skarab/base';
import type { ConfigEntry, ConfigSource, DescribedQuota, QuotaEntity } from '@skarab/client';
import {
  describeConfigs,
  describeQuotas,
  describeScramCredentials,
  listConfigResources,
  listGroups,
  onlyResult,
} from '@skarab/client/admin';
import { formatValue } from '@skarab/config';
import type { AdminClient } from '../client/admin-client.ts';
import { allTopics } from '../topics/find-topics.ts';
import type { ConfigsContext } from './configs-options.ts';
import { selectedEntities } from './entities.ts';
import { QUOTA_ENTITIES, RESOURCE_TYPES } from './entity-types.ts';

const DYNAMIC_SOURCES: Readonly<Record<string, ConfigSource>> = {
  topics: 'DYNAMIC_TOPIC_CONFIG',
  brokers: 'DYNAMIC_BROKER_CONFIG',
  'client-metrics': 'DYNAMIC_CLIENT_METRICS_CONFIG',
  groups: 'DYNAMIC_GROUP_CONFIG',
};

/** The names of the quota entity types in text output. `QUOTA_KEYS` has their names in JSON output. */
const QUOTA_NAMES = { user: 'user-principal', clientId: 'client-id', ip: 'ip' } as const;
const QUOTA_KEYS = { user: 'user', clientId: 'client-id', ip: 'ip' } as const;

export async function describeEntityConfigs(context: ConfigsContext): Promise<void> {
  const { types, names } = selectedEntities(context.args);
  const client = await context.connect();
  const type = types[0]!;
  if (RESOURCE_TYPES[type] !== undefined) return describeResources(client, type, names[0], context);
  await printQuotas(client, types, names, context);
  if (types.includes('clients') || types.includes('ips') || names.includes('')) return;
  await printCredentials(client, names, context);
}

async function describeResources(
  client: AdminClient,
  type: string,
  name: string | undefined,
  { args, stdout }: ConfigsContext,
): Promise<void> {
  const isComplete = args.has('all');
  // Brokers also have cluster-wide defaults, which are stored under an empty entity name.
  const hasDefaults = type === 'brokers' || type === 'broker-loggers';
  const present = isComplete && name !== undefined ? [name] : await namesOf(client, type);
  if (hasDefaults) present.push('');
  if (name !== undefined && !present.includes(name)) {
    stdout.write(`The ${type.slice(0, -1)} '${name}' doesn't exist and doesn't have dynamic config.\n`);
    return;
  }

  for (const entity of name === undefined ? present : [name]) {
    const dynamic = type === 'brokers' && entity === '' ? 'DYNAMIC_DEFAULT_BROKER_CONFIG' : DYNAMIC_SOURCES[type];
    const resource = { type: RESOURCE_TYPES[type]!, name: entity };
    const described = onlyResult(await describeConfigs(client, [resource], { includeSynonyms: true }));
    const configs = described.configs.filter(({ source }) => isComplete || dynamic === undefined || source === dynamic);
    if (args.has('json')) {
      stdout.write(`${JSON.stringify({ type, name: entity, configs: configs.map(configJson) })}\n`);
      continue;
    }

    const title =
      entity === ''
        ? `Default configs for ${type} in the cluster are:`
        : `${isComplete ? 'All' : 'Dynamic'} configs for ${type.slice(0, -1)} ${entity} are:`;
    stdout.write(`${title}\n${configs.map(configLine).join('')}`);
  }
}

async function namesOf(client: AdminClient, type: string): Promise<string[]> {
  switch (RESOURCE_TYPES[type]) {
    case 'TOPIC':
      return (await allTopics(client)).map(({ name }) => name);
    case 'CLIENT_METRICS':
      return (await listConfigResources(client, ['CLIENT_METRICS'])).map(({ name }) => name);
    case 'GROUP': {
      const [groups, configured] = await Promise.all([listGroups(client), listConfigResources(client, ['GROUP'])]);
      return [...new Set([...groups.map(({ groupId }) => groupId), ...configured.map(({ name }) => name)])].sort();
    }
    default:
      return (await client.describeCluster()).brokers.map(({ brokerId }) => String(brokerId));
  }
}

function configLine({ name, value, isSensitive, synonyms = [] }: ConfigEntry): string {
  const sources = synonyms.map((synonym) => `${synonym.source}:${synonym.name}=${synonym.value}`);
  return `  ${name}=${value} sensitive=${isSensitive} synonyms={${sources.join(', ')}}\n`;
}

const configJson = ({ name, value, isSensitive, source }: ConfigEntry): unknown => ({
  name,
  value,
  sensitive: isSensitive,
  source,
});

async function printQuotas(
  client: AdminClient,
  types: readonly string[],
  names: readonly string[],
  { args, stdout }: ConfigsContext,
): Promise<void> {
  if (names.length > types.length) throw new StateError('More entity names specified than entity types');
  const named = types.flatMap((type, at) =>
    names[at] === undefined ? [] : [[QUOTA_ENTITIES[type]!, names[at] || null]],
  );
  const anyOf = types.slice(names.length).map((type) => QUOTA_ENTITIES[type]!);
  const found = await describeQuotas(client, { entity: Object.fromEntries(named), anyOf, isStrict: true });
  for (const quota of found) {
    if (args.has('json')) {
      const parts = entityParts(quota).map(([part, name]) => [QUOTA_KEYS[part], name]);
      stdout.write(`${JSON.stringify({ ...Object.fromEntries(parts), quotas: quota.quotas })}\n`);
    } else stdout.write(quotaLine(quota));
  }
}

/** Returns the components of a quota entity (user, client ID, IP), in the order of `QUOTA_ENTITIES`. */
function entityParts({ entity }: DescribedQuota): [keyof QuotaEntity, string | null][] {
  return Object.values(QUOTA_ENTITIES).flatMap((part) => (entity[part] === undefined ? [] : [[part, entity[part]]]));
}

function quotaLine(quota: DescribedQuota): string {
  const parts = entityParts(quota).map(([part, name]) =>
    name === null ? `the default ${QUOTA_NAMES[part]}` : `${QUOTA_NAMES[part]} '${name}'`,
  );
  const quotas = Object.entries(quota.quotas).map(([key, value]) => `${key}=${formatValue(value, 'DOUBLE')}`);
  return `Quota configs for ${parts.join(', ')} are ${quotas.join(', ')}\n`;
}

async function printCredentials(
  client: AdminClient,
  users: readonly string[],
  { args, stdout }: ConfigsContext,
): Promise<void> {
  for (const found of (await describeScramCredentials(client, users.length === 0 ? undefined : users)).values()) {
    if (found instanceof KafkaError && found.code === 'RESOURCE_NOT_FOUND') continue;
    if (found instanceof KafkaError) throw found;
    const { user } = found;
    const credentials = found.credentials.map(({ mechanism, iterations }) => [mechanism, iterations] as const);
    if (args.has('json'))
      stdout.write(`${JSON.stringify({ user, scramIterations: Object.fromEntries(credentials) })}\n`);
    else {
      const text = credentials.map(([mechanism, iterations]) => `${mechanism}=iterations=${iterations}`).join(', ');
      stdout.write(`SCRAM credential configs for user-principal '${user}' are ${text}\n`);
    }
  }
}
