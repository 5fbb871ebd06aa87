/** The options and operands of `skarab rebalance`. */
import { nearest } from '@skarab/base';
import { type OptionValues, UsageError } from '@skarab/command-line';
import type { Operation, RebalanceRequest } from '@skarab/rebalancer/engine';

export const options = {
  'bootstrap-server': { value: 'HOST:PORT,…', help: 'The Kafka cluster; localhost:9092 unless a file sets it.' },
  'command-config': {
    value: 'FILE',
    help: "Properties of Kafka's clients, such as security.protocol, ssl.truststore.location and sasl.jaas.config.",
  },
  config: { value: 'FILE', help: 'The property file of skarab rebalancer, for its goals, limits and credentials.' },
  set: {
    value: 'NAME=VALUE',
    multiple: true,
    noEnv: true,
    help: 'Override a setting, such as disk.capacity.threshold=0.9.',
  },
  goals: { value: 'NAME,…', help: 'The goals that follow the hard goals, most important first.' },
  'exclude-topics': {
    value: 'REGEX',
    help: 'Leave these topics as they are, unless their broker or disk is being emptied.',
  },
  'exclude-brokers': { value: 'ID,…', help: 'Leave these brokers as they are.' },
  throttle: { value: 'BYTES', help: 'The most that a broker copies per second, such as 50M; 100M by default.' },
  concurrency: { value: 'N', help: 'The most partitions that a broker sends or receives at a time; 10 by default.' },
  observe: { value: 'SECONDS', help: 'Measure the traffic for this long, and plan for its peaks; 3 by default.' },
  save: { value: 'FILE', noEnv: true, help: 'Write the proposal to this file for apply, and move nothing.' },
  'dry-run': { noEnv: true, help: 'Only show the proposal.' },
  yes: { short: 'y', noEnv: true, help: 'Execute the proposal without asking.' },
  verbose: { noEnv: true, help: 'List every move, not only the 20 largest.' },
  json: {
    noEnv: true,
    help: 'Print the proposal, and then the result, as one line of JSON each. Nothing moves without --yes.',
  },
} as const;

export type Values = OptionValues<typeof options>;

/** The subcommands that act on an existing execution instead of requesting a new proposal. */
const CONTROLS = ['status', 'stop', 'resume', 'adjust', 'undo'] as const;
export type Control = (typeof CONTROLS)[number];

/** What the operands ask for. `plan` is the path of a saved proposal. */
export type Task = RebalanceRequest | Control | { readonly plan: string };

/** The options that shape a new proposal, and those that only an execution which starts or is adjusted can use. */
const OF_PROPOSAL = ['goals', 'exclude-topics', 'exclude-brokers', 'observe'];
const OF_LIMITS = ['throttle', 'concurrency'];
const UNUSED: Readonly<Record<Control | 'apply', readonly string[]>> = {
  status: [...OF_PROPOSAL, ...OF_LIMITS, 'save'],
  stop: [...OF_PROPOSAL, ...OF_LIMITS, 'save', 'dry-run'],
  resume: [...OF_PROPOSAL, ...OF_LIMITS, 'save', 'dry-run'],
  adjust: [...OF_PROPOSAL, 'save', 'dry-run'],
  undo: OF_PROPOSAL,
  apply: [...OF_PROPOSAL, 'save'],
};

/**
 * Maps each operation's name to the placeholders of its operands and to a function that builds the operation from the
 * operands.
 */
const OPERATIONS: Readonly<Record<string, readonly [string[], (...operands: string[]) => Operation]>> = {
  add: [['ID,…'], (ids) => ({ kind: 'add-brokers', brokers: brokerIds(ids) })],
  remove: [['ID,…'], (ids) => ({ kind: 'remove-brokers', brokers: brokerIds(ids) })],
  demote: [['ID,…'], (ids) => ({ kind: 'demote-brokers', brokers: brokerIds(ids) })],
  disks: [[], () => ({ kind: 'rebalance-disks' })],
  'remove-disks': [['ID:PATH,…'], (disks) => ({ kind: 'remove-disks', disks: disks.split(',').map(diskName) })],
  'fix-offline': [[], () => ({ kind: 'fix-offline-replicas' })],
  'replication-factor': [
    ['N', 'REGEX'],
    (factor, topics) => ({ kind: 'change-replication-factor', changes: [{ topics, factor: Number(factor) }] }),
  ],
};

/**
 * Builds the request from the operands and options. `args` is needed to tell options on the command line from options
 * that environment variables set.
 *
 * @throws UsageError
 */
export function buildRequest([word, ...operands]: readonly string[], values: Values, args: readonly string[]): Task {
  if (values.yes && values['dry-run']) throw new UsageError('--yes and --dry-run exclude each other');
  if (values.yes && values.save !== undefined) throw new UsageError('--yes and --save exclude each other');
  if (values.observe !== undefined && !/^\d+$/.test(values.observe))
    throw new UsageError(`invalid value '${values.observe}' for --observe; expected seconds, such as 600`);

  const control = word === 'apply' ? word : CONTROLS.find((known) => known === word);
  const unused = control && UNUSED[control].find((name) => args.some((arg) => arg.split('=')[0] === `--${name}`));
  if (unused !== undefined) throw new UsageError(`--${unused} has no effect on ${control}`);
  if (control === 'apply') {
    if (operands.length !== 1) throw new UsageError('expected: skarab rebalance apply FILE');
    return { plan: operands[0]! };
  }
  if (control !== undefined && operands.length > 0) throw new UsageError(`unexpected argument '${operands[0]}'`);
  if (control !== undefined) return control;

  const excluded = values['exclude-brokers'];
  return {
    operation: word === undefined ? { kind: 'rebalance' } : operationOf(word, operands),
    goals: values.goals?.split(',').map((name) => name.trim()),
    excludedTopics: values['exclude-topics'],
    excludedBrokers: excluded === undefined ? undefined : brokerIds(excluded),
  };
}

function operationOf(word: string, operands: readonly string[]): Operation {
  if (!Object.hasOwn(OPERATIONS, word)) {
    const similar = nearest(word, [...Object.keys(OPERATIONS), 'apply', ...CONTROLS]);
    throw new UsageError(`unknown operation '${word}'${similar === undefined ? '' : `; did you mean ${similar}?`}`);
  }
  const [expected, create] = OPERATIONS[word]!;
  if (operands.length !== expected.length)
    throw new UsageError(`expected: skarab rebalance ${[word, ...expected].join(' ')}`);
  return create(...operands);
}

function brokerIds(text: string): number[] {
  if (!/^\d+(,\d+)*$/.test(text)) throw new UsageError(`invalid brokers '${text}'; expected IDs such as 4,5`);
  return text.split(',').map(Number);
}

function diskName(text: string): { brokerId: number; path: string } {
  const [, id, path] = /^(\d+):(.+)$/.exec(text) ?? [];
  if (path === undefined)
    throw new UsageError(`invalid disk '${text}'; expected a broker and a path, such as 1:/data/b`);
  return { brokerId: Number(id), path };
}

/**
 * Returns the rebalancer properties that `--set`, `--concurrency` and `--throttle` override.
 *
 * @throws UsageError
 */
export function parseOverrides({ set, concurrency, throttle }: Values): [string, string][] {
  const overrides = set.map((text): [string, string] => {
    const [, name, value] = /^([^=]+)=(.*)$/s.exec(text) ?? [];
    if (name === undefined) throw new UsageError(`invalid value '${text}' for --set; expected NAME=VALUE`);
    return [name, value!];
  });
  if (concurrency !== undefined && !/^0*[1-9]\d*$/.test(concurrency))
    throw new UsageError(`invalid value '${concurrency}' for --concurrency; expected 1 or more`);
  if (concurrency !== undefined) overrides.push(['num.concurrent.partition.movements.per.broker', concurrency]);
  if (throttle === undefined) return overrides;
  const [, digits, unit = ''] = /^(\d+(?:\.\d+)?)(?:([KMG])i?)?B?$/i.exec(throttle) ?? [];
  if (digits === undefined)
    throw new UsageError(`invalid value '${throttle}' for --throttle; expected bytes, such as 50M`);
  const bytes = Number(digits) * 1024 ** ['', 'K', 'M', 'G'].indexOf(unit.toUpperCase());
  if (Math.round(bytes) < 1) throw new UsageError('--throttle must be at least 1 byte, such as 50M');
  return [...overrides, ['default.replication.throttle', String(Math.round(bytes))]];
}

/** Returns the command that applies a saved plan to the same cluster, with the same credentials and settings. */
export function formatApplyCommand(path: string, values: Values): string {
  const given = (['bootstrap-server', 'command-config', 'config', 'set'] as const).flatMap((name) =>
    [values[name] ?? []].flat().flatMap((value) => [`--${name}`, value]),
  );
  const quote = (word: string): string => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);
  return ['skarab', 'rebalance', 'apply', path, ...given].map(quote).join(' ');
}
