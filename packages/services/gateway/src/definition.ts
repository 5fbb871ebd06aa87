import type { ServiceDefinition } from '@skarab/service';

/** Describes the gateway to the programs that can run it. */
export const gatewayService: ServiceDefinition = {
  name: 'gateway',
  title: 'gateway',
  traceName: 'kafka-gateway',
  defaultPort: 8082,
  help: {
    summary: 'serve a Kafka cluster over HTTP',
    description: [
      "Serves the API of Confluent's REST Proxy: any program that can send an HTTP request can write and read records, and administer the " +
        'cluster. Start it on several hosts to serve more clients; a consumer belongs to the node that has created it.',
      'By default, every client that reaches the address has the permissions of the gateway. Set authentication.method in the file to ask clients for ' +
        'passwords, tokens or certificates, and confluent.rest.auth.propagate.method to authenticate to Kafka with them.',
      "The property file of Confluent's REST Proxy works as it is. Variables such as KAFKA_REST_BOOTSTRAP_SERVERS override the file, as in " +
        "Confluent's container image. Options override both.",
    ],
    examples: [
      'skarab gateway --bootstrap-server kafka1:9092,kafka2:9092 --listen-addr 0.0.0.0:8082',
      'skarab gateway --config kafka-rest.properties',
    ],
  },
  options: {
    'schema-registry': {
      value: 'URL',
      help: 'The schema registry for Avro, JSON Schema and Protobuf; none by default.',
      property: 'schema.registry.url',
    },
    webhooks: {
      value: 'FILE',
      help: 'Webhooks to receive and to send, in JSON; see the manual of the gateway.',
      property: 'webhooks.file',
    },
  },
  bootstrapProperty: 'bootstrap.servers',
  urlVariable: 'KAFKA_REST_URL',
};
