/**
 * `kafka-server-start.sh FILE [--override key=value]…`: runs a node from server.properties, with Kafka's default log
 * format.
 *
 * The shell script handles `-daemon`. Exit codes and the log lines that scripts match are Kafka's.
 */
import { KAFKA_VERSION } from '@skarab/base';
import type { Program } from '@skarab/command-line';
import { readConfig } from '@skarab/command-line/read-config';
import { javaException } from '@skarab/kafka-tools';
import { serveNode } from '../commands/serve-node.ts';
import { logOutput, openLogger } from '../logging/logging-options.ts';
import type { StartNode } from '../node/running-node.ts';
import { jvmSettings } from './jvm-settings.ts';

const USAGE = `USAGE: kafka-server-start.sh [-daemon] server.properties [--override property=value]*

  --override property=value  overrides a property of the file; may be repeated
  --version                  prints the Kafka version that this server replaces

Set SKARAB_METRICS_ADDR=HOST:PORT in the environment to serve /metrics, /healthz and /readyz at that address, and
SKARAB_CLIENT_METRICS_URL=http://HOST:4318/v1/metrics to send the metrics of clients to an OpenTelemetry collector.
OTEL_EXPORTER_OTLP_ENDPOINT=http://HOST:4318 sends the broker's part of clients' traces there.
SKARAB_LOG_FILE=FILE appends log lines to a file of at most 100 MiB and five older ones instead of printing them.
SKARAB_NODES=N runs N brokers on this host, whose ports are SKARAB_PORT_STEP (10) apart; see skarab broker --help.
`;

export function kafkaServerStart(loadStartNode: () => Promise<StartNode>): Program {
  return async (context) => {
    const { args, env, stdout, stderr } = context;
    if (args.length === 0 || args.includes('--help')) {
      stderr.write(USAGE);
      return 1;
    }

    if (args.includes('--version')) {
      stdout.write(`${KAFKA_VERSION}\n`);
      return 0;
    }

    const output = logOutput({ 'log-file': env['SKARAB_LOG_FILE'] }, context);
    const logger = await openLogger({ 'log-level': 'info', 'log-format': 'kafka' }, output);
    for (const line of jvmSettings(env)) logger.warn({}, line);

    try {
      const [file = '', ...rest] = args;
      const config = await readConfig(file, env, parseOverrides(rest));
      const values = {
        'log-format': 'kafka',
        nodes: env['SKARAB_NODES'],
        'port-step': env['SKARAB_PORT_STEP'],
        'metrics-addr': env['SKARAB_METRICS_ADDR'],
        'metrics-allowed-hosts': env['SKARAB_METRICS_ALLOWED_HOSTS'],
        'client-metrics-url': env['SKARAB_CLIENT_METRICS_URL'],
      };
      return await serveNode(context, { config, logger, output, loadStartNode, values });
    } catch (error) {
      logger
        .child({ component: 'kafka.Kafka$' })
        .error({ error: describe(error) }, 'Exiting Kafka due to fatal exception');
      return 1;
    }
  };
}

/**
 * Parses `--override key=value` and `--override=key=value`.
 *
 * @throws Error if there is any other argument. As in Kafka, this happens only after the properties file has been read.
 */
function* parseOverrides(args: readonly string[]): Generator<[string, string]> {
  for (let at = 0; at < args.length; at++) {
    const word = args[at] as string;
    const attached = word.startsWith('--override=');
    if (!attached && word !== '--override') throw new Error(`Found non argument parameters: ${word}`);
    const pair = attached ? word.slice('--override='.length) : args[++at];
    if (pair === undefined) throw new Error('Option override requires an argument');
    const equals = pair.indexOf('=');
    if (equals <= 0) throw new Error(`Invalid command line properties: ${pair}`);
    yield [pair.slice(0, equals), pair.slice(equals + 1)];
  }
}

/**
 * Returns the detail to log below an error message, as Kafka would log it. The detail is a Java exception's text, the
 * error's message, or the error itself.
 */
function describe(error: unknown): unknown {
  const isPlain = error instanceof Error && error.constructor === Error && !('code' in error);
  return javaException(error) ?? (isPlain ? error.message : error);
}
