/** `skarab doctor`: explains a connection to a cluster step by step. */
import { type Command, parseOptions, UsageError } from '@skarab/command-line';
import type { Finding } from '../doctor/finding.ts';

const options = {
  'command-config': {
    value: 'FILE',
    help: "Properties of Kafka's clients, such as security.protocol, ssl.truststore.location and sasl.jaas.config.",
  },
  config: {
    value: 'FILE',
    help: "A node's server.properties. Checks its store for tiered storage: writes, reads, lists and deletes a small object.",
  },
  installation: { help: 'Checks this program on this machine: which fast paths are active, and why others are not.' },
  timeout: { value: 'SECONDS', default: '5', help: 'Time limit for each connection and response.' },
  json: { help: 'Print one JSON object per finding.' },
} as const;

const MARKS: Readonly<Record<Finding['status'], string>> = { ok: '✔', warning: '!', failed: '✖' };
const SUBJECT_WIDTH = 12;

export const doctorCommand: Command = {
  name: 'skarab doctor',
  summary: 'explain why a client cannot connect, or what a cluster lacks',
  usage: '[HOST:PORT] [options]',
  description: [
    'Checks the connection to a Kafka cluster step by step: DNS, port, TLS and certificates, versions, authentication, advertised addresses, topics, and ' +
      'settings that risk data. Changes nothing in the cluster, and works with any Kafka. The exit code is 1 if something is broken.',
  ],
  options,
  examples: [
    'skarab doctor localhost:9092',
    'skarab doctor kafka.example.com:9093 --command-config client.properties',
    'skarab doctor --config server.properties',
    'skarab doctor --installation',
  ],
  run: async ({ args, env, stdout }) => {
    const text = args[0]?.startsWith('-') ? undefined : args[0];
    const {
      'command-config': file,
      config,
      installation,
      timeout,
      json,
    } = parseOptions(options, text === undefined ? args : args.slice(1), env);
    if (text === undefined && config === undefined && !installation)
      throw new UsageError('the first argument must be HOST:PORT, unless --config or --installation is given');

    const timeoutMs = Number(timeout) * 1000;
    if (!(timeoutMs > 0)) throw new UsageError(`invalid value '${timeout}' for --timeout; expected seconds`);
    let isBroken = false;

    const print = async (findings: AsyncIterable<Finding>): Promise<void> => {
      for await (const finding of findings) {
        isBroken ||= finding.status === 'failed';
        stdout.write(json ? `${JSON.stringify(finding)}\n` : textOf(finding));
      }
    };

    if (installation) await print((await import('../doctor/installation-check.ts')).checkInstallation());
    if (text !== undefined) await print(examineCluster(text, file, timeoutMs));
    if (config !== undefined) {
      const { loadConfig } = await import('./load-config.ts');
      const { checkTieredStore } = await import('../doctor/store-check.ts');
      await print(checkTieredStore(await loadConfig({ config, set: [] }, env), timeoutMs));
    }

    return isBroken ? 1 : 0;
  },
};

async function* examineCluster(text: string, file: string | undefined, timeoutMs: number): AsyncGenerator<Finding> {
  // Import these on demand, so that the other commands start faster.
  const { clientSecurity } = await import('@skarab/connections/client-security');
  const { readClientProperties } = await import('@skarab/command-line/client-properties');
  const { parseBootstrapServers } = await import('@skarab/kafka-tools/admin-client');
  const { examine } = await import('../doctor/examine.ts');
  const [address] = parseBootstrapServers(text);
  yield* examine(address!, clientSecurity(readClientProperties(file)), timeoutMs);
}

function textOf({ subject, status, text, advice }: Finding): string {
  const indent = ' '.repeat(SUBJECT_WIDTH + 3);
  return `${MARKS[status]} ${subject.padEnd(SUBJECT_WIDTH)} ${text}\n${advice === undefined ? '' : `${indent}${advice}\n`}`;
}
