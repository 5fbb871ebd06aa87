/** `skarab cluster` and `kafka-cluster.sh`. Source: org.apache.kafka.tools.ClusterTool. */
import { StateError } from '@skarab/base';
import { apiException } from '../client/api-exception.ts';
import { type KafkaTool, NODE_OPTIONS } from '../kafka-tool.ts';

const connection = {
  'bootstrap-server': { ...NODE_OPTIONS['bootstrap-server'], short: 'b' },
  'bootstrap-controller': { ...NODE_OPTIONS['bootstrap-controller'], short: 'C' },
  config: { value: 'FILE', help: 'The former name of --command-config.' },
  'command-config': { short: 'c', value: 'FILE', help: "Properties of Kafka's clients, such as security.protocol." },
} as const;

const commands = {
  'cluster-id': { help: 'Show the ID of the cluster.', options: connection },
  unregister: {
    help: 'Remove a broker that has been shut down for good.',
    options: {
      id: { short: 'i', value: 'ID', required: true, bits: 32, help: 'The broker.' },
      ...connection,
    },
  },
  'unregister-controller': {
    help: 'Remove a controller that has been shut down for good.',
    options: {
      id: { short: 'i', value: 'ID', required: true, bits: 32, help: 'The controller.' },
      ...connection,
    },
  },
  'list-endpoints': {
    help: 'Show the addresses of the brokers or controllers.',
    options: {
      ...connection,
      'include-fenced-brokers': { help: 'Also show brokers that are shut down or cannot be reached.' },
      json: { help: 'Print one JSON object per node.' },
    },
  },
  'api-versions': {
    help: 'Show which requests the brokers or controllers understand.',
    options: { ...connection, json: { help: 'Print one JSON object per node.' } },
  },
} as const;

export const clusterTool: KafkaTool = {
  name: 'cluster',
  summary: 'show the ID and the nodes of the cluster, and unregister nodes',
  description: ['For the state of the cluster, see skarab doctor.'],
  examples: ['skarab cluster list-endpoints --bootstrap-server localhost:9092 --include-fenced-brokers'],
  intro: 'The Kafka cluster tool.',
  options: {},
  commands,
  async run(context) {
    if (context.args.has('config') && context.args.has('command-config'))
      throw new StateError('--config and --command-config cannot be specified together.');
    await (await import('./manage-cluster.ts')).manageCluster(context);
  },
  failure: (error) => ({ stderr: `${apiException(error)}\n`, code: 1 }),
};
