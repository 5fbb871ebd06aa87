/** The options of `kafka-configs.sh`. */
import { CONNECTION_OPTIONS, CONTROLLER_OPTION, type ToolContext } from '../kafka-tool.ts';

const entityName = (kind: string): { value: string; help: string } => ({
  value: 'NAME',
  help: `The ${kind}; short for --entity-type and --entity-name.`,
});
const entityDefaults = (kind: string): { help: string } => ({ help: `The defaults of all ${kind}.` });

export const options = {
  ...CONNECTION_OPTIONS,
  ...CONTROLLER_OPTION,
  describe: { help: 'Show configurations.' },
  alter: { help: 'Change configurations.' },
  all: { help: 'With --describe: also show defaults and static configurations.' },
  'entity-type': {
    value: 'TYPE',
    help: 'topics, clients, users, brokers, broker-loggers, ips, client-metrics or groups; users and clients can be combined.',
  },
  'entity-name': { value: 'NAME', help: 'A topic, client ID, user, broker ID, address, subscription or group.' },
  'entity-default': { help: 'The defaults of clients, users, brokers or ips instead of an --entity-name.' },
  'add-config': {
    value: 'LIST',
    help: 'With --alter: configurations to set, name=value,name=value. Values with commas stand in brackets: name=[a,b].',
  },
  'add-config-file': { value: 'FILE', help: 'With --alter: a properties file of configurations to set.' },
  'delete-config': { value: 'NAMES', help: 'With --alter: configurations to remove, separated by commas.' },
  topic: entityName('topic'),
  client: entityName('client ID'),
  'client-defaults': entityDefaults('clients'),
  user: entityName('user'),
  'user-defaults': entityDefaults('users'),
  broker: entityName('broker ID'),
  'broker-defaults': entityDefaults('brokers'),
  'broker-logger': entityName('broker ID whose loggers to show or change'),
  ip: entityName('address of clients'),
  'ip-defaults': entityDefaults('addresses'),
  group: entityName('group'),
  'client-metrics': entityName('subscription to metrics of clients'),
  json: { help: 'With --describe: print one JSON object per entity.' },
} as const;

export type ConfigsOption = keyof typeof options;
export type ConfigsContext = ToolContext<ConfigsOption>;
