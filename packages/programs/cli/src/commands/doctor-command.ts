/** `skarab doctor`: explains a connection to a cluster step by step. */
import { type Command, parseOptions, UsageError } from '@skarab/command-line';
import type { Finding } from '../doctor/finding.ts';

const options = {
  'command-config': {
    value: 'FILE',
    help: "Properties of Kafka's clients, such as security.protocol, ssl.truststore.location and sasl.jaas.config.",
  },
  timeout: { value: 'SECONDS', default: '5', help: 'Time limit for each connection and response.' },
  json: { help: 'Print one JSON object per finding.' },
} as const;

const MARKS: Readonly<Record<Finding['status'], string>> = { ok: '✔', warning: '!', failed: '✖' };
const SUBJECT_WIDTH = 12;

export const doctorCommand: Command = {
  name: 'skarab doctor',
  summary: 'explain why a client cannot connect, or what a cluster lacks',
  usage: 'HOST:PORT [options]',
  description: [
    'Examines the way to a Kafka cluster step by step: name, port, TLS and certificates, versions, login, advertised addresses, topics, and ' +
      'settings that risk data. Changes nothing, and works with any Kafka. The exit code is 1 if something is broken.',
  ],
  options,
  examples: ['skarab doctor localhost:9092', 'skarab doctor kafka.example.com:9093 --command-config client.properties'],
  run: async ({ args, env, stdout }) => {
    const [text, ...rest] = args;
    if (text === undefined || text.startsWith('-')) throw new UsageError('the first argument must be HOST:PORT');
    const { 'command-config': file, timeout, json } = parseOptions(options, rest, env);
    const timeoutMs = Number(timeout) * 1000;
    if (!(timeoutMs > 0)) throw new UsageError(`invalid value '${timeout}' for --timeout; expected seconds`);
    // The other commands start faster without these.
    const { clientSecurity } = await import('@skarab/connections/client-security');
    const { readClientProperties } = await import('@skarab/command-line/client-properties');
    const { parseBootstrapServers } = await import('@skarab/kafka-tools/admin-client');
    const { examine } = await import('../doctor/examine.ts');
    const [address] = parseBootstrapServers(text);
    const client = clientSecurity(readClientProperties(file));
    let isBroken = false;
    for await (const finding of examine(address!, client, timeoutMs)) {
      isBroken ||= finding.status === 'failed';
      stdout.write(json ? `${JSON.stringify(finding)}\n` : textOf(finding));
    }
    return isBroken ? 1 : 0;
  },
};

function textOf({ subject, status, text, advice }: Finding): string {
  const indent = ' '.repeat(SUBJECT_WIDTH + 3);
  return `${MARKS[status]} ${subject.padEnd(SUBJECT_WIDTH)} ${text}\n${advice === undefined ? '' : `${indent}${advice}\n`}`;
}
