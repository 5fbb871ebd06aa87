/** `skarab client-metrics` and `kafka-client-metrics.sh`. Source: org.apache.kafka.tools.ClientMetricsCommand. */
import { errorText, UsageError } from '@skarab/command-line';
import type { KafkaTool } from '../kafka-tool.ts';
import { options } from './client-metrics-options.ts';

export const clientMetricsTool: KafkaTool<keyof typeof options> = {
  name: 'client-metrics',
  summary: 'subscribe to the metrics of clients',
  description: [
    'Clients send their metrics to the broker if a subscription matches them. Exactly one of --list, --describe, --alter and --delete is required.',
  ],
  examples: [
    'skarab client-metrics --bootstrap-server localhost:9092 --alter --name java --metrics org.apache.kafka.producer. --interval 30000',
  ],
  intro: 'This tool helps to manipulate and describe client metrics configurations.',
  options,
  check(args) {
    if ((['alter', 'delete', 'describe', 'list'] as const).filter((action) => args.has(action)).length !== 1)
      throw new UsageError('Command must include exactly one action: --alter, --delete, --describe or --list.');
    if (!args.has('bootstrap-server')) throw new UsageError('--bootstrap-server must be specified.');
    args.exclude('delete', 'generate-name', 'interval', 'match', 'metrics');
    args.exclude('describe', 'generate-name', 'interval', 'match', 'metrics');
    args.exclude('list', 'name', 'generate-name', 'interval', 'match', 'metrics');
    if (args.has('alter')) {
      if (args.has('name') === args.has('generate-name'))
        throw new UsageError('One of --name or --generate-name must be specified with --alter.');
      if (!/^([+-]?\d+)?$/.test(args.value('interval') ?? ''))
        throw new UsageError('Invalid interval value. Enter an integer, or leave empty to reset.');
    }
    if (args.has('delete') && !args.has('name'))
      throw new UsageError('A client metrics resource name must be specified with --delete.');
  },
  run: async (context) => (await import('./manage-subscriptions.ts')).manageSubscriptions(context),
  failure: (error) => ({ stdout: `Error while executing client metrics command : ${errorText(error)}\n`, code: 1 }),
};
