import type { ServiceDefinition } from '@skarab/service';

/** The worker's service definition: its name, default port, help and command-line options. */
export const connectService: ServiceDefinition = {
  name: 'connect',
  title: 'worker of Kafka Connect',
  traceName: 'kafka-connect',
  defaultPort: 8083,
  help: {
    summary: 'run a worker of Kafka Connect',
    description: [
      'Runs connectors, which move records between Kafka and other systems, and serves the REST API of Kafka Connect. Start it on several ' +
        'machines to share the work: all workers with the same group are one cluster, which may also have JVM workers.',
      'By default, every client that reaches the address may create connectors, and so reach the network of this machine. A property ' +
        'file can configure TLS and authentication.',
      "The property file of Kafka's distributed worker works as it is. Variables such as CONNECT_GROUP_ID override the file, as in the " +
        'usual container images. Options override both.',
      'With files of connectors, or with offset.storage.file.filename and no group.id, the worker is standalone.',
    ],
    examples: [
      'skarab connect --bootstrap-server kafka1:9092,kafka2:9092 --listen-addr 0.0.0.0:8083',
      'skarab connect connect-distributed.properties',
      'skarab connect connect-standalone.properties source.properties sink.json',
    ],
  },
  options: {
    'plugin-path': {
      value: 'DIRECTORY,…',
      help: 'Directories with npm packages that provide additional plugins.',
      property: 'plugin.path',
    },
  },
  operands: '[CONNECTOR FILE…]',
  bootstrapProperty: 'bootstrap.servers',
  usesProviders: true,
  urlVariable: 'KAFKA_CONNECT_URL',
  urlProperty: 'connect.url',
};
