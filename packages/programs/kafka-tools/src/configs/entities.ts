/** The entities that the options of `skarab configs` select. */
import { UsageError } from '@skarab/command-line';
import type { ToolArguments } from '../tool-arguments.ts';
import type { ConfigsOption } from './configs-options.ts';

export type ConfigsArguments = ToolArguments<ConfigsOption>;

export interface SelectedEntities {
  readonly types: readonly string[];
  /** The entity names. '' stands for the default entity of a type. */
  readonly names: readonly string[];
}

const ENTITY_TYPES = [
  'broker-loggers',
  'topics',
  'clients',
  'users',
  'brokers',
  'ips',
  'client-metrics',
  'groups',
] as const;

/**
 * Maps shorthand options to their entity type. The options in this table take an entity name. The options in the next
 * table select the type's default entity.
 */
const NAME_OPTIONS = {
  topic: 'topics',
  client: 'clients',
  user: 'users',
  broker: 'brokers',
  'broker-logger': 'broker-loggers',
  ip: 'ips',
  'client-metrics': 'client-metrics',
  group: 'groups',
} as const;
const DEFAULTS_OPTIONS = {
  'client-defaults': 'clients',
  'user-defaults': 'users',
  'broker-defaults': 'brokers',
  'ip-defaults': 'ips',
} as const;

/** @throws UsageError unless the options select one entity, or a user and a client. */
export function selectedEntities(args: ConfigsArguments): SelectedEntities {
  const keysOf = <T extends object>(record: T): (keyof T)[] => Object.keys(record) as (keyof T)[];
  const named = keysOf(NAME_OPTIONS).filter((option) => args.has(option));
  const defaults = keysOf(DEFAULTS_OPTIONS).filter((option) => args.has(option));
  const types = [
    ...args.values('entity-type'),
    ...named.map((option) => NAME_OPTIONS[option]),
    ...defaults.map((option) => DEFAULTS_OPTIONS[option]),
  ];
  checkTypes(types);

  const isLong = args.has('entity-type') || args.has('entity-name') || args.has('entity-default');
  if (isLong && named.length + defaults.length > 0)
    throw new UsageError('--entity-{type,name,default} should not be used in conjunction with specific entity flags');

  const given = args.values('entity-name').values();
  const names = [
    // The nth --entity-type is paired with the nth --entity-name or --entity-default.
    ...args.sequence.flatMap((option) =>
      option === 'entity-name' ? [given.next().value!] : option === 'entity-default' ? [''] : [],
    ),
    ...named.map((option) => args.value(option)!),
    ...defaults.map(() => ''),
  ];

  const brokerId = names.find((name) => name !== '' && !/^[+-]?\d+$/.test(name));
  if (brokerId !== undefined && (types[0] === 'brokers' || types[0] === 'broker-loggers'))
    throw new UsageError(`The entity name for ${types[0]} must be a valid integer broker id, but it is: ${brokerId}`);
  return { types, names };
}

function checkTypes(types: readonly string[]): void {
  const duplicates = types.filter((type, at) => types.indexOf(type) !== at);
  if (duplicates.length > 0) throw new UsageError(`Duplicate entity type(s) specified: ${duplicates.join(',')}`);
  const unknown = types.find((type) => !(ENTITY_TYPES as readonly string[]).includes(type));
  if (unknown !== undefined)
    throw new UsageError(
      `Invalid entity type ${unknown}, the entity type must be one of ${ENTITY_TYPES.join(', ')} with a --bootstrap-server or --bootstrap-controller argument`,
    );
  if (types.length === 0) throw new UsageError('At least one entity type must be specified');
  if (types.length > 1 && !types.every((type) => type === 'users' || type === 'clients'))
    throw new UsageError("Only 'users' and 'clients' entity types may be specified together");
}
