/** `skarab get-offsets` and `kafka-get-offsets.sh`. Source: org.apache.kafka.tools.GetOffsetShell. */
import { errorText } from '../../error-text.ts';
import { UsageError } from '../../options/usage-error.ts';
import { CONNECTION_OPTIONS, type KafkaTool, type ToolContext } from '../kafka-tool.ts';

const options = {
  ...CONNECTION_OPTIONS,
  topic: { value: 'TOPIC', help: 'A regular expression for the topics; all topics by default.' },
  partitions: { value: 'IDS', help: 'Partitions, separated by commas; all partitions by default.' },
  'topic-partitions': {
    value: 'LIST',
    help: 'Topics with partitions, such as orders:0,logs:2-5,.*:-3. The upper end of a range is exclusive.',
  },
  time: {
    value: 'TIME',
    help: 'latest, earliest, max-timestamp, earliest-local, latest-tiered, earliest-pending-upload, or a timestamp in ms; latest by default.',
  },
  'exclude-internal-topics': { help: "Omit Kafka's internal topics." },
  json: { help: 'Print one JSON object per partition.' },
} as const;

export type GetOffsetsContext = ToolContext<keyof typeof options>;

export const getOffsetsTool: KafkaTool<keyof typeof options> = {
  name: 'get-offsets',
  summary: 'show the offsets of partitions',
  description: ['Prints TOPIC:PARTITION:OFFSET for each partition that has an offset at the given time.'],
  examples: ['skarab get-offsets --bootstrap-server localhost:9092 --topic orders --time earliest'],
  intro: 'An interactive shell for getting topic-partition offsets.',
  options,
  check(args) {
    args.require('bootstrap-server');
    const addresses = args.value('bootstrap-server')!.split(',');
    if (!addresses.every((address) => /^[^,]+:\d+$/.test(address)))
      throw new UsageError('Please provide valid host:port like host1:9091,host2:9092\n');
  },
  async run(context) {
    const { getOffsets } = await import('./get-offsets.ts');
    await getOffsets(context);
    return 0;
  },
  failure: (error) => ({ stderr: `Error occurred: ${errorText(error)}\n`, code: 1 }),
};
