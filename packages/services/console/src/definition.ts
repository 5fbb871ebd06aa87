import type { ServiceDefinition } from '@skarab/service';

/** Describes the console to the programs that can run it. */
export const consoleService: ServiceDefinition = {
  name: 'console',
  title: 'console',
  traceName: 'kafka-console',
  defaultPort: 9021,
  help: {
    summary: 'serve a web UI for the topics, records, groups and health of a cluster',
    description: [
      'Shows the problems, topics, records, groups and brokers of any Kafka cluster, and its schemas, connectors and balance if their URLs are given.',
      'It changes nothing unless read.only=false. Beyond loopback, it needs login.method in the file, so that the ACLs of each user apply.',
      'Variables such as CONSOLE_BOOTSTRAP_SERVERS override the file. Options override both.',
    ],
    examples: [
      'skarab console --bootstrap-server kafka1:9092',
      'skarab console --read-only false --schema-registry-url http://localhost:8081',
      'skarab console --config console.properties --listen-addr 0.0.0.0:9021',
    ],
  },
  options: {
    'read-only': { value: 'true|false', help: 'With false, users can change the cluster.', property: 'read.only' },
    'schema-registry-url': { value: 'URL', help: 'A schema registry.', property: 'schema.registry.url' },
    'connect-url': { value: 'URL', help: 'A Kafka Connect worker.', property: 'connect.url' },
    'rebalancer-url': { value: 'URL', help: 'A rebalancer.', property: 'rebalancer.url' },
  },
  bootstrapProperty: 'bootstrap.servers',
  urlVariable: 'CONSOLE_URL',
  isAlwaysInDev: true,
  devProperties: { 'read.only': 'false', 'cluster.name': 'dev' },
};
