/** `skarab schema-registry`: runs one node of a schema registry on any Kafka cluster. */

import { systemClock } from '@skarab/base';
import { type Command, parseOptions, withoutServiceLinks } from '@skarab/command-line';
import { logFileOption, loggingOptions, logOutput, openLogger } from '../logging/logging-options.ts';
import { runService } from '../service/run-service.ts';
import { parseAddress } from './node-options.ts';

const options = {
  config: { value: 'FILE', help: "A property file of Confluent's Schema Registry; options override it." },
  'bootstrap-server': {
    value: 'HOST:PORT,…',
    help: 'The Kafka cluster that stores the schemas; localhost:9092 unless the file sets it.',
  },
  'listen-addr': {
    value: 'HOST:PORT',
    help: 'Address to listen on; 127.0.0.1:8081 unless the file sets it. Port 0 selects a free port.',
  },
  'advertised-host': {
    value: 'HOST',
    help: 'Host by which other nodes of the registry reach this one, if it differs from --listen-addr.',
  },
  ...loggingOptions,
  ...logFileOption,
} as const;

export const schemaRegistryCommand: Command = {
  name: 'skarab schema-registry',
  summary: 'run a schema registry',
  usage: '[options]',
  description: [
    "Serves the REST API of Confluent's Schema Registry, and stores schemas in the topic _schemas of a Kafka cluster. Start it on several " +
      'machines to keep it available: all nodes with the same cluster are one registry.',
    'By default, every client that reaches the address may register and delete schemas. A property file can configure TLS and authentication.',
    "Variables such as SCHEMA_REGISTRY_KAFKASTORE_TOPIC override the file, as in Confluent's container image. Options override both.",
  ],
  options,
  examples: [
    'skarab schema-registry --bootstrap-server kafka1:9092,kafka2:9092 --listen-addr 0.0.0.0:8081',
    'skarab schema-registry --config schema-registry.properties',
  ],
  run: async (context) => {
    const { args, env } = context;
    const values = parseOptions(options, args, env);
    const logger = await openLogger(values, logOutput(values, context));
    const { Kafka } = await import('@skarab/client');
    const { parseRegistryProperties, registryVariables, SchemaRegistryServer } = await import(
      '@skarab/schema-registry'
    );
    const { readClientProperties } = await import('@skarab/command-line/client-properties');
    const { serviceTraces } = await import('../service/service-traces.ts');
    const properties = readClientProperties(values.config);
    for (const [name, value] of registryVariables(withoutServiceLinks(env))) properties.set(name, value);
    const servers = values['bootstrap-server'];
    if (servers !== undefined) properties.set('kafkastore.bootstrap.servers', servers);
    const {
      client,
      options: fromFile,
      ignored,
    } = parseRegistryProperties(properties, { env, clock: systemClock, logger });
    for (const name of ignored) logger.warn({ name }, `${name} has no effect`);
    logger.info({ cluster: client.get('bootstrap.servers') }, 'Loading schemas');
    const address = values['listen-addr'];
    context.onHangup(() => fromFile.security?.certificates?.reload());
    const starting = SchemaRegistryServer.start({
      ...fromFile,
      ...(address !== undefined && parseAddress('listen-addr', address)),
      ...(values['advertised-host'] !== undefined && { advertisedHost: values['advertised-host'] }),
      kafka: Kafka.fromProperties(client),
      logger,
      tracing: serviceTraces('schema-registry', env, logger)?.requests,
    });
    return runService('Schema registry', starting, context, logger);
  },
};
