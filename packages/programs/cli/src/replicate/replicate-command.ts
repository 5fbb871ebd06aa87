/**
 * `skarab replicate`: runs the replication flows of an `mm2.properties` file, or compares the source topics with their
 * copies.
 */
import { systemClock } from '@skarab/base';
import { type Command, type ProgramContext, parseOptions, UsageError } from '@skarab/command-line';
import { parseAddress } from '../commands/node-options.ts';
import { logFileOption, loggingOptions, logOutput, openLogger } from '../logging/logging-options.ts';
import { serve } from '../service/serve.ts';

const options = {
  config: { value: 'FILE', help: 'The file mm2.properties. It may also be the first argument.' },
  clusters: { value: 'ALIAS,…', help: 'Only run the flows into these clusters.' },
  verify: {
    help: 'Copy nothing, but compare topics and copies. The exit code is 0 if no record is missing.',
    noEnv: true,
  },
  json: { help: 'With --verify, print the results as JSON.', noEnv: true },
  'listen-addr': {
    value: 'HOST:PORT',
    help: 'Serve /metrics, /healthz and /readyz at this address. It overrides the property listeners.',
  },
  ...loggingOptions,
  ...logFileOption,
} as const;

export const replicateCommand: Command = {
  name: 'skarab replicate',
  summary: 'copy topics and group offsets between clusters',
  usage: 'FILE [options]',
  description: [
    'Copies records, topics, configurations, ACLs and the offsets of consumer groups from one Kafka cluster into another. The file of ' +
      "Kafka's MirrorMaker 2 works as it is, and either program continues where the other has stopped.",
    'With --verify, it reads both sides to their ends, and compares each partition with its copy by counts and checksums.',
  ],
  examples: [
    'skarab replicate mm2.properties --listen-addr 127.0.0.1:9404',
    'skarab replicate mm2.properties --verify',
  ],
  options,
  run,
};

async function run(context: ProgramContext): Promise<number> {
  const { args, env } = context;
  const values = parseOptions(options, args[0]?.startsWith('-') === false ? ['--config', ...args] : args, env);
  if (values.config === undefined) throw new UsageError('name the file mm2.properties');
  if (values.json && !values.verify) throw new UsageError('--json needs --verify');

  const { readUnresolvedProperties } = await import('@skarab/command-line/client-properties');
  const file = {
    properties: Object.fromEntries(readUnresolvedProperties(values.config)),
    targets: values.clusters?.split(',').map((alias) => alias.trim()),
  };
  if (values.verify) return (await import('./verification.ts')).runVerification(file, values.json, context);

  const listenAddress = values['listen-addr'];
  const address = listenAddress === undefined ? undefined : parseAddress('listen-addr', listenAddress);
  const logger = await openLogger(values, logOutput(values, context));
  const { startReplication } = await import('@skarab/replicator');
  return serve(
    'replicator',
    () => startReplication({ ...file, address, env, logger, clock: systemClock }),
    context,
    logger,
  );
}
