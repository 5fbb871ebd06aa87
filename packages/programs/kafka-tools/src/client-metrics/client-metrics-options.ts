/** The options of `kafka-client-metrics.sh`. */
import { CONNECTION_OPTIONS, type ToolContext } from '../kafka-tool.ts';

export const options = {
  ...CONNECTION_OPTIONS,
  list: { help: 'List the subscriptions.' },
  describe: { help: 'Show a subscription, or all of them.' },
  alter: { help: 'Create or change a subscription.' },
  delete: { help: 'Delete a subscription.' },
  name: { value: 'NAME', help: 'The subscription.' },
  'generate-name': { help: 'With --alter: create a subscription with a random name.' },
  interval: { value: 'MS', help: 'With --alter: how often clients send metrics; empty for the default.' },
  match: {
    value: 'LIST',
    help: 'With --alter: clients that send metrics, such as client_id=app.*,client_software_name=apache-kafka-java.',
  },
  metrics: { value: 'LIST', help: 'With --alter: prefixes of the names of metrics, separated by commas.' },
  json: { help: 'With --list and --describe: print one JSON object per subscription.' },
} as const;

export type ClientMetricsContext = ToolContext<keyof typeof options>;
