/** `skarab metadata-quorum` and `kafka-metadata-quorum.sh`. Source: org.apache.kafka.tools.MetadataQuorumCommand. */
import { apiException } from '../client/api-exception.ts';
import { type KafkaTool, NODE_OPTIONS } from '../kafka-tool.ts';

const dryRun = { help: 'Only show what would be done.' } as const;

export const metadataQuorumTool: KafkaTool = {
  name: 'metadata-quorum',
  summary: 'show the quorum of controllers, and add and remove controllers',
  description: [],
  examples: [
    'skarab metadata-quorum --bootstrap-server localhost:9092 describe --status',
    'skarab metadata-quorum --bootstrap-controller localhost:9093 --command-config controller.properties add-controller',
  ],
  intro: 'This tool describes kraft metadata quorum status.',
  options: {
    ...NODE_OPTIONS,
    'command-config': {
      value: 'FILE',
      help: "Properties of Kafka's clients; with add-controller also the server.properties of the new controller.",
    },
  },
  commands: {
    describe: {
      help: 'Show the leader and the voters, or how far each node has replicated.',
      options: {
        status: { help: 'Show the leader, the voters and the observers.' },
        replication: { help: 'Show the position of each node.' },
        'human-readable': { help: 'With --replication: show how long ago something happened.' },
        json: { help: 'Print one JSON object, or with --replication one per node.' },
      },
    },
    'add-controller': {
      help: 'Make this controller a voter. Run it on the host of the new controller.',
      options: { 'dry-run': dryRun },
    },
    'remove-controller': {
      help: 'Remove a voter.',
      options: {
        'controller-id': { short: 'i', value: 'ID', required: true, bits: 32, help: 'The ID of the node.' },
        'controller-directory-id': {
          short: 'd',
          value: 'UUID',
          required: true,
          help: 'The ID of its directory, which describe --status shows.',
        },
        'dry-run': dryRun,
        unregister: { help: 'Also remove its registration. Stop the controller first, or it registers again.' },
      },
    },
  },
  async run(context) {
    if (context.args.command === 'describe') await (await import('./describe-quorum.ts')).describeQuorumState(context);
    else {
      const { addController, removeController } = await import('./change-voters.ts');
      await (context.args.command === 'add-controller' ? addController : removeController)(context);
    }
  },
  failure: (error) => ({ stderr: `${apiException(error)}\n`, code: 1 }),
};
