/**
 * `skarab operator`: runs the operator, or one of its subcommands. No other command loads the operator's code or the
 * Kubernetes client.
 */
import { hostname } from 'node:os';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { setFlagsFromString } from 'node:v8';
import { systemClock } from '@skarab/base';
import { type Command, type ProgramContext, parseWithOperands, UsageError } from '@skarab/command-line';
import { OPERATOR_COMMANDS } from '@skarab/operator/commands';
import manifest from '../../package.json' with { type: 'json' };
import { makeBlocking } from '../blocking-output.ts';
import { parseAddress } from '../commands/node-options.ts';
import { loggingOptions, openLogger } from '../logging/logging-options.ts';
import { serve } from '../service/serve.ts';

const options = {
  kubeconfig: {
    value: 'FILE',
    help: "How to reach Kubernetes; by default KUBECONFIG, ~/.kube/config, or the pod's service account.",
  },
  namespace: {
    value: 'NAME',
    short: 'n',
    help: "The operator's own namespace, or that of a command; by default that of the kubeconfig context or the pod.",
  },
  'watch-namespaces': { value: 'NAME,…', help: 'The namespaces to serve besides its own, or * for all.' },
  image: { value: 'IMAGE', help: 'The image of Skarab for resources that name none.' },
  'image-pull-policy': { value: 'POLICY', help: 'The imagePullPolicy of the pods.' },
  'image-pull-secrets': { value: 'NAME,…', help: 'The Secrets with the credentials for the image registry.' },
  'dns-domain': { value: 'DOMAIN', default: 'cluster.local', help: 'The domain of the Services.' },
  'leave-user': { help: 'Let the platform choose the user of each pod, as OpenShift does.' },
  'listen-addr': { value: 'HOST:PORT', help: 'Serve /metrics, /healthz and /readyz at this address.' },
  'bootstrap-server': { value: 'HOST:PORT,…', help: 'The Kafka cluster, for a command that reads one.' },
  'command-config': { value: 'FILE', help: 'The properties of the client for that cluster.' },
  write: { help: 'With convert: rewrite the files instead of printing them.' },
  json: { help: 'With plan and convert: print the result as JSON.' },
  ...loggingOptions,
} as const;

export const operatorCommand: Command = {
  name: 'skarab operator',
  summary: "run clusters in Kubernetes from Strimzi's resources",
  usage: '[COMMAND ARGUMENT…] [options]',
  description: [
    'Without a command, it serves the resources of kafka.strimzi.io/v1 until a signal arrives. The chart skarab-operator installs it.',
    ...Object.entries(OPERATOR_COMMANDS).map(([name, { operands, help }]) => `${name} ${operands}: ${help}`),
  ],
  examples: [
    `skarab operator --image localhost/skarab:${manifest.version}`,
    ...Object.values(OPERATOR_COMMANDS).map(({ example }) => example),
  ],
  options,
  run,
};

/**
 * V8 flags that save memory. The operator mostly waits, and V8's optimizers and a large heap would cost a third of its
 * memory. The price is a quarter more CPU time for a new topic, and 1.2 s instead of 0.3 s for a proposal with 10,000
 * partitions. NODE_OPTIONS cannot set these flags.
 */
const FRUGAL_FLAGS = '--optimize-for-size --no-turbofan --no-maglev --heap-growing-percent=20';

const listOf = (text = ''): string[] => text.split(',').filter((item) => item !== '');

async function runLoad(args: readonly string[], context: ProgramContext): Promise<string[]> {
  const { loadCommand } = await import('../load/load-command.ts');
  const stdout = new PassThrough();
  const output = text(stdout);
  await loadCommand.run({ ...context, args: [...args], stdout });
  stdout.end();
  return (await output).trimEnd().split('\n');
}

async function run(context: ProgramContext): Promise<number> {
  const { values, operands } = parseWithOperands(options, context.args, context.env);
  const [name, ...rest] = operands;
  if (name !== undefined && !Object.hasOwn(OPERATOR_COMMANDS, name))
    throw new UsageError(`unknown command ${name}; use ${Object.keys(OPERATOR_COMMANDS).join(' or ')}`);
  if (name === undefined && values.image === undefined)
    throw new UsageError('name the image of the nodes with --image');

  if (name === undefined) setFlagsFromString(FRUGAL_FLAGS);
  const { HttpApi, Operator, POD_LABELS } = await import('@skarab/operator');
  const api = new HttpApi(systemClock, values.kubeconfig);

  const installation = {
    version: manifest.version,
    image: values.image ?? '',
    imagePullPolicy: values['image-pull-policy'],
    imagePullSecrets: listOf(values['image-pull-secrets']),
    namespace: values.namespace ?? api.namespace,
    podLabels: POD_LABELS,
    dnsDomain: values['dns-domain'],
    leavesUser: values['leave-user'],
  };

  if (name !== undefined) {
    makeBlocking(context.stdout);
    const { readClientProperties } = await import('@skarab/command-line/client-properties');
    const client = new Map(readClientProperties(values['command-config']));
    if (values['bootstrap-server'] !== undefined) client.set('bootstrap.servers', values['bootstrap-server']);

    const print = (line: string): void => void context.stdout.write(`${line}\n`);
    return (await OPERATOR_COMMANDS[name]!.load())({
      operands: rest,
      options: { json: values.json, write: values.write },
      api,
      installation,
      client,
      print,
      printNote: (line) => void context.stderr.write(`${line}\n`),
      clock: systemClock,
      load: (args) => runLoad(args, context),
    });
  }

  const logger = await openLogger(values, context.stdout);
  const watched = listOf(values['watch-namespaces']);
  const namespaces = watched.includes('*') ? [] : [...new Set([installation.namespace, ...watched])];
  const address = values['listen-addr'] === undefined ? undefined : parseAddress('listen-addr', values['listen-addr']);
  const start = () => Operator.start({ api, installation, namespaces, address, name: hostname(), logger });
  return serve('operator', start, context, logger);
}
