/** `skarab acls` and `kafka-acls.sh`. Source: org.apache.kafka.tools.AclCommand. */
import { UsageError } from '@skarab/command-line';
import { apiException } from '../client/api-exception.ts';
import type { KafkaTool } from '../kafka-tool.ts';
import { type OptionName, options } from './acls-options.ts';

export const aclsTool: KafkaTool<OptionName> = {
  name: 'acls',
  summary: 'list, add and remove access control lists',
  description: ['Exactly one of --list, --add and --remove is required.'],
  examples: [
    'skarab acls --bootstrap-server localhost:9092 --list --topic orders',
    'skarab acls --bootstrap-server localhost:9092 --add --allow-principal User:alice --consumer --topic orders --group billing',
  ],
  intro: 'This tool helps to manage acls on kafka.',
  options,
  check(args) {
    if (args.has('bootstrap-server') === args.has('bootstrap-controller')) {
      const quantity = args.has('bootstrap-server') ? 'Only one' : 'One';
      throw new UsageError(`${quantity} of --bootstrap-server or --bootstrap-controller must be specified`);
    }

    if ((['list', 'add', 'remove'] as const).filter((action) => args.has(action)).length !== 1)
      throw new UsageError('Command must include exactly one action: --list, --add, --remove. ');
    args.exclude('list', 'producer', 'consumer', 'allow-host', 'allow-principal', 'deny-host', 'deny-principal');
    args.exclude('producer', 'operation', 'deny-principal', 'deny-host');
    args.exclude('consumer', 'operation', 'deny-principal', 'deny-host');
    if (args.has('principal') && !args.has('list'))
      throw new UsageError('The --principal option is only available if --list is set');
    if (args.has('producer') && !args.has('topic')) throw new UsageError('With --producer you must specify a --topic');
    if (args.has('idempotent') && !args.has('producer'))
      throw new UsageError('The --idempotent option is only available if --producer is set');

    const isForProducer = args.has('producer') || !(args.has('cluster') || args.has('transactional-id'));
    if (args.has('consumer') && !(args.has('topic') && args.has('group') && isForProducer))
      throw new UsageError(
        'With --consumer you must specify a --topic and a --group and no --cluster or --transactional-id option should be specified.',
      );
  },
  async run(context) {
    const { addAcls, listAcls, removeAcls } = await import('./manage-acls.ts');
    await (context.args.has('add') ? addAcls : context.args.has('remove') ? removeAcls : listAcls)(context);
  },
  failure: (error) =>
    error instanceof UsageError
      ? undefined
      : { stdout: `Error while executing ACL command: ${apiException(error)}\n`, code: 1 },
};
