/** `--alter` of `skarab configs`. */

import { lookup } from 'node:dns/promises';
import { StateError } from '@skarab/base';
import type { QuotaEntity, ScramChange, ScramMechanismName } from '@skarab/client';
import {
  allResults,
  alterConfigs,
  alterQuotas,
  alterScramCredentials,
  describeConfigs,
  describeQuotas,
  onlyResult,
} from '@skarab/client/admin';
import { parseProperties } from '@skarab/config';
import { MIN_SCRAM_ITERATIONS, scramMechanism } from '@skarab/security';
import type { AdminClient } from '../client/admin-client.ts';
import { readTextFile } from '../input-file.ts';
import type { ConfigsContext } from './configs-options.ts';
import { type ConfigsArguments, type SelectedEntities, selectedEntities } from './entities.ts';
import { QUOTA_ENTITIES, RESOURCE_TYPES } from './entity-types.ts';

interface Changes {
  readonly added: ReadonlyMap<string, string>;
  readonly deleted: readonly string[];
}

const USER_QUOTAS = ['producer_byte_rate', 'consumer_byte_rate', 'request_percentage', 'controller_mutation_rate'];
const IP_QUOTAS = ['connection_creation_rate'];

export async function alterEntityConfigs({ args, stdout, connect }: ConfigsContext): Promise<void> {
  const entities = selectedEntities(args);
  const type = entities.types[0]!;
  const name = entities.names[0]!;
  const changes = { added: addedConfigs(args), deleted: deletedConfigs(args) };
  const client = await connect();

  if (type === 'users' || type === 'clients') await alterUserOrClient(client, entities, changes);
  else if (type === 'ips') await alterIp(client, entities, changes);
  else {
    const resource = { type: RESOURCE_TYPES[type]!, name };
    if (resource.type === 'BROKER_LOGGER') {
      const known = onlyResult(await describeConfigs(client, [resource])).configs.map((config) => config.name);
      const unknown = [...changes.deleted, ...changes.added.keys()].filter((logger) => !known.includes(logger));
      if (unknown.length > 0) throw new StateError(`Invalid broker logger(s): ${unknown.join(',')}`);
    }
    const change = { ...resource, set: Object.fromEntries(changes.added), delete: changes.deleted };
    allResults(await alterConfigs(client, [change]));
  }

  stdout.write(
    name === ''
      ? `Completed updating default config for ${type} in the cluster.\n`
      : `Completed updating config for ${type.slice(0, -1)} ${name}.\n`,
  );
}

/** @throws StateError */
function addedConfigs(args: ConfigsArguments): Map<string, string> {
  const file = args.value('add-config-file');
  const configs = file === undefined ? new Map<string, string>() : parseProperties(readTextFile(file));
  // Commas and equals signs within brackets belong to a value.
  for (const text of args.value('add-config')?.split(/,(?=[^\]]*(?:\[|$))/) ?? []) {
    const [name, value, ...more] = text.split(/\s*=\s*(?=[^\]]*(?:\[|$))/);
    if (value === undefined || more.length > 0)
      throw new StateError(
        'Invalid entity config: all configs to be added must be in the format "key=val" or  "key=[val1,val2]" to group values which contain commas.',
      );
    configs.set(name!.trim(), value.replace(/[[\]]/g, '').trim());
  }
  const invalid = [...configs.keys()].find((name) => !/^[$\w.-]*$/.test(name));
  if (invalid !== undefined) throw new StateError(`Invalid character found for config key: ${invalid}`);
  return configs;
}

const deletedConfigs = (args: ConfigsArguments): string[] =>
  args.values('delete-config').flatMap((names) =>
    names
      .split(',')
      .filter(Boolean)
      .map((name) => name.trim()),
  );

const isScram = (name: string): boolean => scramMechanism(name) !== undefined;
const isQuota = (name: string): boolean => USER_QUOTAS.includes(name);

async function alterUserOrClient(client: AdminClient, entities: SelectedEntities, changes: Changes): Promise<void> {
  const { types, names } = entities;
  const added = [...changes.added.keys()];
  const withClient = types.includes('clients');
  const allowed = withClient ? isQuota : (name: string) => isQuota(name) || isScram(name);
  const [kinds, type] = withClient ? ['quota', 'clients'] : ['quota and SCRAM credential', 'users'];

  for (const [verb, given] of [
    ['added', added],
    ['deleted', changes.deleted],
  ] as const) {
    const unknown = given.filter((name) => !allowed(name));
    if (unknown.length > 0)
      throw new StateError(
        `Only ${kinds} configs can be ${verb} for '${type}' using --bootstrap-server. Unexpected config names: ${unknown.join(', ')}`,
      );
  }

  const all = [...added, ...changes.deleted];

  if (all.some(isScram)) {
    if (names.includes(''))
      throw new StateError(
        'The use of --entity-default or --user-defaults is not allowed with User SCRAM Credentials using --bootstrap-server.',
      );

    if (all.some(isQuota))
      throw new StateError(
        "Cannot alter both quota and SCRAM credential configs simultaneously for 'users' using --bootstrap-server.",
      );

    const user = names[0]!;
    const credentials = [
      ...[...changes.added].map(([mechanism, value]) => ({ user, ...parseCredential(mechanism, value) })),
      ...changes.deleted.map((name) => ({ user, mechanism: name as ScramMechanismName, password: null })),
    ];
    allResults(await alterScramCredentials(client, credentials));
  } else await alterEntityQuotas(client, entities, changes);
}

function parseCredential(mechanism: string, text: string): Omit<ScramChange, 'user'> {
  const [, given, password] = /^(?:iterations=(-?\d*),)?password=(.*)$/.exec(text) ?? [];
  if (password === undefined)
    throw new StateError(`Invalid credential property ${mechanism.replaceAll('-', '_')}=${text}`);
  const iterations = given === undefined || given === '-1' ? MIN_SCRAM_ITERATIONS : Number(given);
  if (iterations < MIN_SCRAM_ITERATIONS)
    throw new StateError(
      `Iterations ${iterations} is less than the minimum ${MIN_SCRAM_ITERATIONS} required for ${mechanism}`,
    );
  return { mechanism: mechanism as ScramMechanismName, iterations, password };
}

async function alterIp(client: AdminClient, entities: SelectedEntities, changes: Changes): Promise<void> {
  const [name] = entities.names;
  if (name && (await lookup(name).catch(() => undefined)) === undefined)
    throw new StateError(`The entity name for ips must be a valid IP or resolvable host, but it is: ${name}`);
  const unknown = [...changes.added.keys(), ...changes.deleted].filter((config) => !IP_QUOTAS.includes(config));
  if (unknown.length > 0)
    throw new StateError(
      `Only connection quota configs can be added for 'ips' using --bootstrap-server. Unexpected config names: ${unknown.join(',')}`,
    );
  await alterEntityQuotas(client, entities, changes);
}

async function alterEntityQuotas(
  client: AdminClient,
  { types, names }: SelectedEntities,
  { added, deleted }: Changes,
): Promise<void> {
  const parts = types.map((type, at) => [QUOTA_ENTITIES[type]!, names[at] || null]);
  const entity: QuotaEntity = Object.fromEntries(parts);
  const [present] = await describeQuotas(client, { entity, isStrict: true });
  const missing = deleted.filter((name) => present?.quotas[name] === undefined);
  if (missing.length > 0) throw new StateError(`Invalid config(s): ${missing.join(',')}`);
  const quotas = [...added].map(([name, text]) => {
    const value = text.trim() === '' ? Number.NaN : Number(text.replace(/[dDfF]$/, ''));
    if (Number.isNaN(value)) throw new StateError(`Cannot parse quota configuration value for ${name}: ${text}`);
    return [name, value] as const;
  });
  const changes = Object.fromEntries([...quotas, ...deleted.map((name) => [name, null] as const)]);
  allResults(await alterQuotas(client, [{ entity, quotas: changes }]));
}
