/** `skarab configs` and `kafka-configs.sh`. Source: kafka.admin.ConfigCommand. */

import { KafkaError, StateError, TransportError } from '@skarab/base';
import { UsageError } from '@skarab/command-line';
import { ApiError } from '@skarab/protocol';
import { apiException } from '../client/api-exception.ts';
import type { KafkaTool } from '../kafka-tool.ts';
import { type ConfigsOption, options } from './configs-options.ts';
import { type ConfigsArguments, selectedEntities } from './entities.ts';

export const configsTool: KafkaTool<ConfigsOption> = {
  name: 'configs',
  summary: 'show and change the configurations of topics, brokers, users, clients and groups',
  description: ['Exactly one of --describe and --alter is required.'],
  examples: [
    'skarab configs --bootstrap-server localhost:9092 --describe --topic orders --all',
    'skarab configs --bootstrap-server localhost:9092 --alter --topic orders --add-config retention.ms=3600000',
    "skarab configs --bootstrap-server localhost:9092 --alter --user alice --add-config 'SCRAM-SHA-256=[password=secret]'",
  ],
  intro:
    'This tool helps to manipulate and describe entity config for a topic, client, user, broker, ip, client-metrics or group',
  options,
  check(args) {
    if (args.has('alter') === args.has('describe'))
      throw new UsageError('Command must include exactly one action: --describe, --alter');
    args.exclude('describe', 'add-config', 'delete-config');
    if (!args.has('bootstrap-server') && !args.has('bootstrap-controller'))
      throw new UsageError('Either --bootstrap-server or --bootstrap-controller must be specified.');
    const { types, names } = selectedEntities(args);
    if (args.has('bootstrap-server') && args.has('bootstrap-controller'))
      throw new UsageError('Only one of --bootstrap-server or --bootstrap-controller can be specified');
    if (args.has('alter')) checkAlter(args, types, names);
    else checkDescribe(args, types, names);
  },
  async run(context) {
    if (context.args.has('alter')) await (await import('./alter-configs.ts')).alterEntityConfigs(context);
    else await (await import('./describe-configs.ts')).describeEntityConfigs(context);
  },
  failure(error, words) {
    const isRefused = error instanceof ApiError || error instanceof TransportError;
    if (!isRefused || !(error instanceof KafkaError)) return undefined;
    const command = `Error while executing config command with args '${words.join(' ')}'`;
    return { stderr: `${command}\n${apiException(error)}\n`, code: 1 };
  },
};

const WITH_DEFAULTS = ['users', 'clients', 'brokers', 'ips'];

function checkDescribe(args: ConfigsArguments, types: readonly string[], names: readonly string[]): void {
  if (args.has('entity-default') && !types.some((type) => WITH_DEFAULTS.includes(type)))
    throw new UsageError(`--entity-default must not be specified with --describe of ${types.join(',')}`);
  if (types.includes('broker-loggers') && !names.some(Boolean))
    throw new UsageError(`An entity name must be specified with --describe of ${types.join(',')}`);
}

function checkAlter(args: ConfigsArguments, types: readonly string[], names: readonly string[]): void {
  if (types.some((type) => WITH_DEFAULTS.includes(type))) {
    if (names.length === 0)
      throw new UsageError(
        'An entity-name or default entity must be specified with --alter of users, clients, brokers or ips',
      );
  } else if (!names.some(Boolean))
    throw new UsageError(`An entity name must be specified with --alter of ${types.join(',')}`);
  if (args.has('add-config') && args.has('add-config-file'))
    throw new UsageError('Only one of --add-config or --add-config-file must be specified');
  if (!args.has('add-config') && !args.has('add-config-file') && !args.has('delete-config'))
    throw new UsageError(
      'At least one of --add-config, --add-config-file, or --delete-config must be specified with --alter',
    );
  if (types.length !== names.length) throw new StateError('An entity name must be specified for every entity type');
}
