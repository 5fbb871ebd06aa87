/** `skarab rebuild-tiered`: rebuilds tiered topics from the object store. */
import { type Command, parseOptions, UsageError } from '@skarab/command-line';
import { inspectionOptions, parseInspectionRequest, withConfigOption } from './inspection-options.ts';

const options = {
  ...inspectionOptions,
  topic: {
    value: 'NAME',
    multiple: true,
    noEnv: true,
    help: 'The name or the ID of a topic. Default: all topics in the store.',
  },
  'create-topics': {
    noEnv: true,
    help: 'Create the topics that the cluster does not have. It takes over their objects, so the former cluster must never run again.',
  },
  partitions: {
    value: 'N',
    noEnv: true,
    help: 'The number of partitions of created topics. Default: up to the last one that has a segment.',
  },
  'replication-factor': {
    value: 'N',
    noEnv: true,
    help: 'The replication factor of created topics; by default that of the cluster.',
  },
  'timeout-ms': {
    value: 'MS',
    default: '120000',
    noEnv: true,
    help: 'How long to wait until the brokers serve the topics.',
  },
  'dry-run': { noEnv: true, help: 'Print the plan, and change nothing.' },
  json: { noEnv: true, help: 'Print the result as JSON.' },
} as const;

export const rebuildCommand: Command = {
  name: 'skarab rebuild-tiered',
  summary: 'rebuild tiered topics from the object store',
  usage: 'FILE --bootstrap-server HOST:PORT [options]',
  description: [
    'Finds the segments in the store that __remote_log_metadata lacks, and writes their metadata. Records keep their offsets. A partition ' +
      'without local records continues after its last segment. The command changes no object, and may be run again at any time.',
    'The user must be allowed to read and write __remote_log_metadata, and to describe the topics and their configurations. --create-topics ' +
      'also requires CREATE on the cluster. The exit code is 1 if a partition has a problem, or a topic of --topic cannot be rebuilt.',
  ],
  options,
  examples: [
    'skarab rebuild-tiered server.properties --bootstrap-server localhost:9092 --dry-run',
    'skarab rebuild-tiered server.properties --bootstrap-server localhost:9092 --create-topics',
  ],
  run: async (context) => {
    const values = parseOptions(options, withConfigOption(context.args), context.env);
    const count = (name: 'partitions' | 'replication-factor' | 'timeout-ms'): number | undefined => {
      const text = values[name];
      if (text !== undefined && !/^[1-9]\d{0,8}$/.test(text))
        throw new UsageError(`--${name} must be a positive whole number`);
      return text === undefined ? undefined : Number(text);
    };

    const request = {
      ...parseInspectionRequest(values),
      topics: values.topic,
      createsTopics: values['create-topics'],
      partitionCount: count('partitions'),
      replicationFactor: count('replication-factor'),
      timeoutMs: count('timeout-ms')!,
      isDryRun: values['dry-run'],
      isJson: values.json,
    };
    return (await import('./rebuild.ts')).rebuild(request, context);
  },
};
