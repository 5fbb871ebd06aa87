/**
 * `skarab dev`: starts a single-node cluster for development. The cluster runs until the given command ends or, without
 * a command, until it is stopped.
 */

import { mkdirSync, rmSync } from 'node:fs';
import { mkdtemp, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { checkOwnership } from '@skarab/base/private-directory';
import { type Command, type Options, type OptionValues, parseOptions, UsageError } from '@skarab/command-line';
import type { FormatDirectories } from '@skarab/kafka-tools';
import type { ServiceDefinition } from '@skarab/service';
import { runDev } from '../dev/dev-run.ts';
import type { WantedService } from '../dev/dev-services.ts';
import { parseTopics } from '../dev/initial-topics.ts';
import { parseSeedFile, type SeedMessage } from '../dev/seed-file.ts';
import { loggingOptions, openLogger } from '../logging/logging-options.ts';
import type { StartNode } from '../node/running-node.ts';
import { SERVICES } from '../service/services.ts';
import { loadConfig } from './load-config.ts';
import { nodeOptions, observabilityAddresses, observabilityOptions } from './node-options.ts';
import { formatAlone, isFormatted } from './prepare-directory.ts';

const PLATFORM = ['schema-registry', 'gateway', 'connect', 'console'];

const options = {
  topic: { value: 'NAME[:PARTITIONS]', multiple: true, help: 'Create this topic.' },
  seed: {
    value: 'FILE',
    multiple: true,
    help: 'Produce the messages of this file: one JSON object per line, with topic, value, key, headers and partition.',
  },
  ...nodeOptions,
  'log-dir': {
    ...nodeOptions['log-dir'],
    help: 'Directory for records and metadata (log.dirs); ./skarab-data unless --config or a command is given.',
  },
  temporary: { help: 'Keep records in a temporary directory that is deleted on exit; the default with a command.' },
  'tier-dir': {
    value: 'DIRECTORY',
    help: 'Enable tiered storage in this directory, for topics with remote.storage.enable=true. Segments are checked every second.',
  },
  'no-topics-on-demand': {
    help: "Respond to the first request for a missing topic with an error, like Kafka's brokers, instead of creating it first.",
  },
  ...Object.fromEntries(SERVICES.map((definition) => [definition.name, optionFor(definition)])),
  'connect-files': {
    value: 'DIRECTORY',
    help: 'Give Connect the file source and the file sink, which may then read and write in this directory.',
  },
  'no-console': { help: 'Leave out the console.' },
  all: { help: `Also run these: ${PLATFORM.join(', ')}.` },
  demo: {
    help: 'Run a small shop, with topics, a streams application, a group that lags, a DLQ and, with Connect, a connector. Its records are temporary unless --log-dir is given.',
  },
  ...observabilityOptions,
  ...loggingOptions,
  'log-level': { ...loggingOptions['log-level'], default: 'warn' },
  'log-format': { ...loggingOptions['log-format'], default: 'pretty' },
} as const;

function optionFor({ title, defaultPort, urlVariable, isAlwaysInDev }: ServiceDefinition): Options[string] {
  const what = isAlwaysInDev ? `Run the ${title} with a command too. It is` : `Also run a ${title},`;
  return {
    help: `${what} at http://127.0.0.1:${defaultPort} if that port is free. With a command, it has any port, and its URL is in ${urlVariable}.`,
  };
}

type Values = OptionValues<typeof options>;

function servicesOf(values: Values, hasCommand: boolean): WantedService[] {
  const isSet = (option: string): boolean => Reflect.get(values, option) === true;
  const files = values['connect-files'];
  const ofConnect = {
    'connector.data.dir': './skarab-connect',
    ...(files && { 'file.connectors.directory': files }),
    // With the default of a minute, the demo's sink would seem to be stuck at its first record.
    ...(values.demo && { 'offset.flush.interval.ms': '2000' }),
  };
  return SERVICES.filter(({ name, isAlwaysInDev }) => {
    const isWanted = isSet(name) || (values.all && PLATFORM.includes(name)) || (isAlwaysInDev && !hasCommand);
    return isWanted && !isSet(`no-${name}`);
  }).map((definition) => ({
    definition,
    port: hasCommand ? 0 : definition.defaultPort,
    properties: definition.name === 'connect' ? ofConnect : {},
  }));
}

export function devCommand(
  loadFormatter: () => Promise<FormatDirectories>,
  loadStartNode: () => Promise<StartNode>,
): Command {
  return {
    name: 'skarab dev',
    summary: 'run a single-node cluster for development',
    usage: '[options] [-- COMMAND [ARGUMENTS]]',
    description: [
      'Starts a node at 127.0.0.1:9092 that stores its records in ./skarab-data and formats that directory on first use. Topics are ' +
        'created on first use. All Kafka clients and tools work with it, and the console shows it in a browser. Press Ctrl-C to stop.',
      'With a command, the node has a free port and temporary records unless options say otherwise. It runs as long as the command, which ' +
        'finds its address in KAFKA_BOOTSTRAP_SERVERS and KAFKA_BROKERS, and whose exit code is returned.',
    ],
    options,
    examples: [
      'skarab dev',
      'skarab dev --all --demo',
      'skarab dev --topic orders:3 --seed messages.jsonl -- npm test',
      'skarab dev --listen-addr 127.0.0.1:19092 --temporary',
      'skarab dev --tier-dir ./skarab-remote',
      'skarab dev --set num.partitions=6',
    ],
    run: async (context) => {
      const { own, command } = splitCommand(context.args);
      const values = parseOptions(options, own, context.env);
      const topics = parseTopics(values.topic);
      const messages = await readSeeds(values.seed);
      const isStored =
        (command === undefined && !values.demo) || values['log-dir'] !== undefined || values.config !== undefined;
      const temporary = values.temporary || !isStored ? await mkdtemp(join(tmpdir(), 'skarab-')) : undefined;

      try {
        const config = await loadConfig(nodeValues(values, temporary, command !== undefined), context.env);
        const logger = await openLogger(values, command === undefined ? context.stdout : context.stderr);
        if (!isFormatted(config))
          await formatAlone(config, undefined, await loadFormatter(), (line) => logger.info({}, line));

        const startNode = await loadStartNode();
        const topicsOnDemand = !values['no-topics-on-demand'];
        const isTemporary = temporary !== undefined;
        const services = servicesOf(values, command !== undefined);
        const node = { config, logger, startNode, topicsOnDemand, ...observabilityAddresses(values) };
        return await runDev(
          { ...node, command, topics, messages, isTemporary, services, hasDemo: values.demo },
          context,
        );
      } finally {
        if (temporary !== undefined) rmSync(temporary, { recursive: true, force: true });
      }
    },
  };
}

/**
 * Separates the options from the command after `--`.
 *
 * @throws UsageError if no command follows `--`.
 */
function splitCommand(args: readonly string[]): { own: readonly string[]; command: readonly string[] | undefined } {
  const end = args.indexOf('--');
  if (end < 0) return { own: args, command: undefined };
  if (end === args.length - 1) throw new UsageError('there is no command after --');
  return { own: args.slice(0, end), command: args.slice(end + 1) };
}

async function readSeeds(paths: readonly string[]): Promise<SeedMessage[]> {
  const files = await Promise.all(paths.map(async (path) => parseSeedFile(path, await readFile(path, 'utf8'))));
  return files.flat();
}

/**
 * Returns the settings for tiered storage in a local directory. The intervals are short, because with Kafka's defaults
 * the first segment would take minutes to be offloaded.
 */
function tieringOf(directory: string | undefined): string[] {
  if (directory === undefined) return [];
  checkOwnership(directory, { claim: true });
  mkdirSync(directory, { recursive: true });
  return [
    `rsm.config.url=${pathToFileURL(directory)}`,
    'rlmm.config.remote.log.metadata.topic.num.partitions=1',
    'remote.log.manager.task.interval.ms=1000',
    'log.retention.check.interval.ms=1000',
  ];
}

function nodeValues(values: Values, temporary: string | undefined, hasCommand: boolean) {
  const set = ['group.initial.rebalance.delay.ms=0', ...tieringOf(values['tier-dir']), ...values.set];
  if (values.config !== undefined) return { ...values, 'log-dir': temporary ?? values['log-dir'], set };
  return {
    ...values,
    'log-dir': temporary ?? values['log-dir'] ?? './skarab-data',
    'listen-addr': values['listen-addr'] ?? (hasCommand ? '127.0.0.1:0' : undefined),
    // Give the controller listener any free port by default. No client needs that port, and a fixed port might be in
    // use.
    'controller-listener': values['controller-listener'] ?? '127.0.0.1:0',
    set,
  };
}
