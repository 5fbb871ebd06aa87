/** `skarab gateway`: serves a Kafka cluster over HTTP. */

import { readFileSync } from 'node:fs';
import { systemClock } from '@skarab/base';
import { type Command, parseOptions, withoutServiceLinks } from '@skarab/command-line';
import { logFileOption, loggingOptions, logOutput, openLogger } from '../logging/logging-options.ts';
import { runService } from '../service/run-service.ts';
import { parseAddress } from './node-options.ts';

const options = {
  config: { value: 'FILE', help: "A property file of Confluent's REST Proxy; options override it." },
  'bootstrap-server': { value: 'HOST:PORT,…', help: 'The Kafka cluster; localhost:9092 unless the file sets it.' },
  'schema-registry': { value: 'URL', help: 'The schema registry for Avro, JSON Schema and Protobuf; none by default.' },
  webhooks: { value: 'FILE', help: 'Webhooks to receive and to send, in JSON; see the README of @skarab/gateway.' },
  'listen-addr': {
    value: 'HOST:PORT',
    help: 'Address to listen on; 127.0.0.1:8082 unless the file sets it. Port 0 selects a free port.',
  },
  ...loggingOptions,
  ...logFileOption,
} as const;

export const gatewayCommand: Command = {
  name: 'skarab gateway',
  summary: 'serve a Kafka cluster over HTTP',
  usage: '[options]',
  description: [
    "Serves the API of Confluent's REST Proxy: any program that can send an HTTP request can write and read records, and administer the " +
      'cluster. Start it on several machines to serve more clients; a consumer belongs to the machine that has created it.',
    'By default, every client that reaches the address has the permissions of the gateway. Set authentication.method in the file to ask clients for ' +
      'passwords, tokens or certificates, and confluent.rest.auth.propagate.method to log in to Kafka with them.',
    "Variables such as KAFKA_REST_BOOTSTRAP_SERVERS override the file, as in Confluent's container image. Options override both.",
  ],
  options,
  examples: [
    'skarab gateway --bootstrap-server kafka1:9092,kafka2:9092 --listen-addr 0.0.0.0:8082',
    'skarab gateway --config kafka-rest.properties',
  ],
  run: async (context) => {
    const values = parseOptions(options, context.args, context.env);
    const logger = await openLogger(values, logOutput(values, context));
    const [
      { Kafka },
      { GatewayServer, gatewayVariables, parseGatewayProperties, parseWebhooks },
      { readClientProperties },
      { serviceTraces },
    ] = await Promise.all([
      import('@skarab/client'),
      import('@skarab/gateway'),
      import('@skarab/command-line/client-properties'),
      import('../service/service-traces.ts'),
    ]);
    const traces = serviceTraces('kafka-gateway', context.env, logger);
    const surroundings = { tracing: traces?.records };
    const properties = readClientProperties(values.config);
    for (const [name, value] of gatewayVariables(withoutServiceLinks(context.env))) properties.set(name, value);
    const given = { 'bootstrap.servers': values['bootstrap-server'], 'schema.registry.url': values['schema-registry'] };
    for (const [name, value] of Object.entries(given)) if (value !== undefined) properties.set(name, value);
    const {
      consumers,
      producers,
      admins,
      options: fromFile,
      ignored,
    } = parseGatewayProperties(properties, {
      env: context.env,
      clock: systemClock,
      logger,
    });
    for (const name of ignored) logger.warn({ name }, `${name} has no effect`);
    const address = values['listen-addr'];
    context.onHangup(() => fromFile.http?.certificates?.reload());
    const kafka = Kafka.fromProperties(consumers, surroundings);
    const starting = GatewayServer.start({
      ...fromFile,
      ...(address !== undefined && parseAddress('listen-addr', address)),
      kafka,
      producers: kafka.withProperties(producers),
      admins: kafka.withProperties(admins),
      tracing: traces?.requests,
      ...(values.webhooks !== undefined && {
        webhooks: parseWebhooks(readFileSync(values.webhooks, 'utf8'), context.env),
      }),
      logger,
    });
    return runService('Gateway', starting, context, logger);
  },
};
