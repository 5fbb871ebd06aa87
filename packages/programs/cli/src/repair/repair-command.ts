/** `skarab repair`: lists offline replicas and quarantined files, and resolves what the brokers cannot decide. */
import { type Command, parseOptions, UsageError } from '@skarab/command-line';

const options = {
  'bootstrap-server': { value: 'HOST:PORT', help: 'The cluster.' },
  'command-config': { value: 'FILE', help: "Properties of Kafka's clients, such as security.protocol." },
  topic: { value: 'NAME', help: 'Only this topic.', noEnv: true },
  partition: { value: 'N', help: 'Only this partition of the topic.', noEnv: true },
  all: { help: 'Confirm that --accept-loss or --delete-quarantined applies to all topics.', noEnv: true },
  elect: { help: 'Elect a leader wherever a replica has all committed records.', noEnv: true },
  'accept-loss': { help: 'Like --elect, but elect the most complete replica even if it lacks records.', noEnv: true },
  leader: { value: 'ID', help: 'With --accept-loss, elect the replica on this broker.', noEnv: true },
  'delete-quarantined': { help: 'Delete quarantined files.', noEnv: true },
  config: {
    value: 'FILE',
    help: 'With --accept-loss, the server.properties of a stopped controller that has lost metadata. It then votes with the metadata that it still has.',
    noEnv: true,
  },
  'dry-run': { help: 'Print what would be done, and change nothing.', noEnv: true },
  json: { help: 'Print the result as JSON.', noEnv: true },
} as const;

export const repairCommand: Command = {
  name: 'skarab repair',
  summary: 'list and repair offline replicas and quarantined files',
  usage: '--bootstrap-server HOST:PORT [options]',
  description: [
    'Brokers repair their replicas by themselves where no record is at risk. This command shows what is left, and why. ' +
      'It changes nothing without --elect, --accept-loss or --delete-quarantined.',
    'Listing needs DESCRIBE on the cluster and the topics, and exits with 1 if a replica is offline. ' +
      'A change needs ALTER on the cluster, and exits with 1 if it fails or leaves a partition without a leader.',
  ],
  options,
  examples: [
    'skarab repair --bootstrap-server localhost:9092',
    'skarab repair --bootstrap-server localhost:9092 --topic orders --accept-loss --dry-run',
  ],
  run: async (context) => {
    const values = parseOptions(options, context.args, context.env);
    const { topic, config, 'bootstrap-server': bootstrapServers, 'accept-loss': acceptsLoss } = values;
    const output = { isDryRun: values['dry-run'], isJson: values.json };
    if (config !== undefined) {
      if (!acceptsLoss || topic !== undefined || values.all)
        throw new UsageError('--config takes only --accept-loss; for client properties, use --command-config');
      return (await import('./metadata-loss.ts')).acceptMetadataLoss({ config, ...output }, context);
    }

    if (bootstrapServers === undefined) throw new UsageError('name the cluster with --bootstrap-server');
    if (values.partition !== undefined && topic === undefined) throw new UsageError('--partition needs --topic');
    if (values.leader !== undefined && !acceptsLoss) throw new UsageError('--leader needs --accept-loss');
    if ((acceptsLoss || values['delete-quarantined']) && topic === undefined && !values.all)
      throw new UsageError('this gives up records, so name a topic with --topic, or confirm with --all');

    const request = {
      ...output,
      bootstrapServers,
      commandConfig: values['command-config'],
      topic,
      partition: parseId('partition', values.partition),
      leader: parseId('leader', values.leader),
      elects: values.elect || acceptsLoss,
      acceptsLoss,
      deletesQuarantined: values['delete-quarantined'],
    };
    return (await import('./repair.ts')).repair(request, context);
  },
};

function parseId(option: string, value: string | undefined): number | undefined {
  if (value === undefined) return undefined;
  if (!/^\d+$/.test(value)) throw new UsageError(`--${option} must be a number, not '${value}'`);
  return Number(value);
}
