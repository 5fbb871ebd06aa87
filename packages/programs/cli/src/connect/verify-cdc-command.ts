/** `skarab verify-cdc`: compares the tables of a PostgreSQL source with their topics or their copies. */
import { type Command, parseWithOperands, UsageError } from '@skarab/command-line';

const options = {
  sink: {
    value: 'FILE',
    help: 'The configuration of a PostgreSQL sink. The tables are compared with its copies.',
    noEnv: true,
  },
  'bootstrap-server': { value: 'HOST:PORT', help: 'Without --sink, the cluster with the topics.' },
  'command-config': { value: 'FILE', help: "Properties of Kafka's clients, such as security.protocol." },
  worker: { value: 'FILE', help: "The worker's properties, for its converters and config providers.", noEnv: true },
  tables: {
    value: 'REGEX,…',
    help: 'The tables to compare, as schema.table. Default: all captured tables.',
    noEnv: true,
  },
  wait: {
    value: 'SECONDS',
    help: 'How long a change may take to arrive before it counts as a difference. Default: 30.',
    noEnv: true,
  },
  json: { help: 'Print one line of JSON for each table.', noEnv: true },
} as const;

export const verifyCdcCommand: Command = {
  name: 'skarab verify-cdc',
  summary: 'compare the tables of a PostgreSQL source with their topics or copies',
  usage: 'SOURCE_FILE (--bootstrap-server HOST:PORT | --sink FILE) [options]',
  description: [
    "SOURCE_FILE is the source connector's configuration, as JSON or properties. The command only reads, and the application may keep writing.",
    'It prints the keys that are missing, extra or different. The exit code is 0 if all tables are equal, 1 if one differs, and 3 if one could not be compared.',
  ],
  options,
  examples: [
    'skarab verify-cdc shop.json --bootstrap-server localhost:9092',
    'skarab verify-cdc shop.json --sink copy.json --tables public.orders',
  ],
  run: async (context) => {
    const { values, operands } = parseWithOperands(options, context.args, context.env);
    if (operands.length !== 1) throw new UsageError("name one file with the source's configuration");
    if (values.sink === undefined && values['bootstrap-server'] === undefined)
      throw new UsageError('name the copy with --sink, or the cluster with --bootstrap-server');
    if (!/^\d+(\.\d+)?$/.test(values.wait ?? '0')) throw new UsageError('--wait must be a number of seconds');
    return (await import('./verify-cdc.ts')).verifyCdc(operands[0]!, values, context);
  },
};
