/**
 * `skarab replicate`: runs the replication flows of an `mm2.properties` file, or inspects, verifies or switches them.
 */
import { systemClock } from '@skarab/base';
import {
  type Command,
  type OptionValues,
  type ProgramContext,
  parseWithOperands,
  UsageError,
} from '@skarab/command-line';
import { makeBlocking } from '../blocking-output.ts';
import { parseAddress } from '../commands/node-options.ts';
import { logFileOption, loggingOptions, logOutput, openLogger } from '../logging/logging-options.ts';
import { serve } from '../service/serve.ts';

const options = {
  config: { value: 'FILE', help: 'The file mm2.properties. It may also be the first argument.' },
  clusters: { value: 'ALIAS,…', help: 'Only run the flows into these clusters.' },
  verify: {
    help: 'Copy nothing, but compare topics and copies. The exit code is 0 if every copy is right.',
    noEnv: true,
  },
  flow: {
    value: 'SOURCE->TARGET',
    help: 'With a command or --verify: the flow, if the file enables several.',
    noEnv: true,
  },
  'dry-run': { help: 'With failover, failback or recopy: show what would happen, and change nothing.', noEnv: true },
  force: {
    help: 'With failover: do not wait for the source. With failback or recopy: accept the losses that it names.',
    noEnv: true,
  },
  timeout: {
    value: 'SECONDS',
    help: 'With failover or failback: give up after waiting this long. By default, it waits without a limit.',
    noEnv: true,
  },
  json: { help: 'With a command or --verify, print the results as JSON.', noEnv: true },
  'listen-addr': {
    value: 'HOST:PORT',
    help: 'Serve /metrics, /healthz and /readyz at this address. It overrides the property listeners.',
  },
  ...loggingOptions,
  ...logFileOption,
} as const;

const COMMANDS: Readonly<Record<string, string>> = {
  status: 'Shows the lag of each flow, and which groups are ready. The exit code is 1 if a flow needs attention.',
  failover:
    'Waits until the applications have stopped and everything is replicated, moves the groups to the target, and stops the flow.',
  failback:
    'Replicates what was written in the target since the failover, moves the groups back, and lets the flow continue.',
  recopy: 'Deletes the copies of the named topics, and lets the flow replicate them from their start.',
};

export const replicateCommand: Command = {
  name: 'skarab replicate',
  summary: 'copy topics and group offsets between clusters',
  usage: '[COMMAND] FILE [TOPIC…] [options]',
  description: [
    'Copies records, topics, configurations, ACLs and the offsets of consumer groups from one Kafka cluster into another. The file of ' +
      "Kafka's MirrorMaker 2 works as it is, and either program continues where the other has stopped.",
    'With --verify, it reads both sides to their ends, and compares each partition with its copy by counts and checksums.',
    ...Object.entries(COMMANDS).map(([name, help]) => `${name}: ${help}`),
  ],
  examples: [
    'skarab replicate mm2.properties --listen-addr 127.0.0.1:9404',
    'skarab replicate mm2.properties --verify',
    'skarab replicate status mm2.properties',
    'skarab replicate failover mm2.properties --dry-run',
    'skarab replicate recopy mm2.properties orders',
  ],
  options,
  run,
};

/** @throws UsageError */
function checkUsage(
  command: string | undefined,
  topics: readonly string[],
  values: OptionValues<typeof options>,
): void {
  if (command === 'recopy' && topics.length === 0) throw new UsageError('name the source topics to replicate again');
  if (command !== 'recopy' && topics.length > 0)
    throw new UsageError(`unexpected argument ${topics[0]}; the commands are ${Object.keys(COMMANDS).join(', ')}`);
  if (command !== undefined && values.verify) throw new UsageError(`--verify cannot be combined with ${command}`);
  if (values.timeout !== undefined && !(Number(values.timeout) >= 0))
    throw new UsageError('--timeout needs a number of seconds');

  const changes = command !== undefined && command !== 'status';
  for (const name of ['dry-run', 'force', 'timeout'] as const)
    if (values[name] && !changes) throw new UsageError(`--${name} needs failover, failback or recopy`);
  for (const name of ['json', 'flow'] as const)
    if (values[name] && command === undefined && !values.verify)
      throw new UsageError(`--${name} needs a command or --verify`);
}

async function run(context: ProgramContext): Promise<number> {
  const { args, env } = context;
  const { values, operands } = parseWithOperands(options, args, env);
  const command = Object.hasOwn(COMMANDS, operands[0] ?? '') ? operands.shift() : undefined;
  const path =
    command === 'recopy' && values.config !== undefined ? values.config : (operands.shift() ?? values.config);
  if (path === undefined) throw new UsageError('name the file mm2.properties');
  checkUsage(command, operands, values);

  const { readUnresolvedProperties } = await import('@skarab/command-line/client-properties');
  const file = {
    properties: Object.fromEntries(readUnresolvedProperties(path)),
    flow: values.flow,
    targets: values.clusters?.split(',').map((alias) => alias.trim()),
  };
  if (values.verify || command !== undefined) makeBlocking(context.stdout);
  if (values.verify) return (await import('./verification.ts')).runVerification(file, values.json, context);

  if (command !== undefined) {
    const timeoutMs = values.timeout === undefined ? undefined : Number(values.timeout) * 1000;
    const given = { ...file, isDryRun: values['dry-run'], isForced: values.force, timeoutMs };
    return (await import('./operations.ts')).runOperation(
      command,
      given,
      { topics: operands, isJson: values.json },
      context,
    );
  }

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
