import type { ServiceDefinition } from '@skarab/service';

/** Describes the schema registry to the programs that can run it. */
export const schemaRegistryService: ServiceDefinition = {
  name: 'schema-registry',
  title: 'schema registry',
  traceName: 'schema-registry',
  defaultPort: 8081,
  help: {
    summary: 'run a schema registry',
    description: [
      "Serves the REST API of Confluent's Schema Registry, and stores schemas in the topic _schemas of a Kafka cluster. Start it on several " +
        'machines to keep it available: all nodes with the same cluster are one registry.',
      'By default, every client that reaches the address may register and delete schemas. A property file can configure TLS and authentication.',
      "The property file of Confluent's registry works as it is. Variables such as SCHEMA_REGISTRY_KAFKASTORE_TOPIC override the file, as in " +
        "Confluent's container image. Options override both.",
    ],
    examples: [
      'skarab schema-registry --bootstrap-server kafka1:9092,kafka2:9092 --listen-addr 0.0.0.0:8081',
      'skarab schema-registry --config schema-registry.properties',
    ],
  },
  options: {},
  bootstrapProperty: 'kafkastore.bootstrap.servers',
  urlVariable: 'SCHEMA_REGISTRY_URL',
  urlProperty: 'schema.registry.url',
};
