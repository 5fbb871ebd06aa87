/** `skarab acls` and `kafka-acls.sh`. Source: org.apache.kafka.tools.AclCommand. */
import { apiException } from '../../client/api-exception.ts';
import { UsageError } from '../../options/usage-error.ts';
import { CONNECTION_OPTIONS, CONTROLLER_OPTION, type KafkaTool, type ToolContext } from '../kafka-tool.ts';

const options = {
  ...CONNECTION_OPTIONS,
  ...CONTROLLER_OPTION,
  list: { help: 'List ACLs, of all resources or only of those given.' },
  add: { help: 'Add ACLs.' },
  remove: { help: 'Remove ACLs.' },
  topic: { value: 'TOPIC', help: "A topic; '*' means all topics. May be repeated." },
  group: { value: 'GROUP', help: "A group; '*' means all groups. May be repeated." },
  cluster: { help: 'The cluster.' },
  'transactional-id': { value: 'ID', help: "A transactional ID; '*' means all. May be repeated." },
  'delegation-token': { value: 'ID', help: "A delegation token; '*' means all. May be repeated." },
  'user-principal': {
    value: 'USER',
    help: 'A user as a resource, for CreateTokens and DescribeTokens. May be repeated.',
  },
  'resource-pattern-type': {
    value: 'TYPE',
    help: 'How the names above are meant: literal (the default) or prefixed; with --list and --remove also any, or match for all ACLs that affect the resource.',
  },
  operation: { value: 'OPERATION', help: 'An operation such as Read or Describe; All by default. May be repeated.' },
  'allow-principal': { value: 'PRINCIPAL', help: "User:NAME, or User:'*' for all users. May be repeated." },
  'deny-principal': {
    value: 'PRINCIPAL',
    help: 'As --allow-principal, but denies access, and overrides it. May be repeated.',
  },
  'allow-host': { value: 'HOST', help: 'An address from which access is allowed; all by default. May be repeated.' },
  'deny-host': { value: 'HOST', help: 'An address from which access is denied; all by default. May be repeated.' },
  principal: {
    value: 'PRINCIPAL',
    isOptional: true,
    help: 'With --list: only the ACLs of this principal. May be repeated.',
  },
  producer: { help: 'All operations of a producer on the given topics and transactional IDs.' },
  consumer: { help: 'All operations of a consumer on the given topics and groups.' },
  idempotent: { help: 'With --producer: also the idempotent producer of old brokers.' },
  force: { help: 'With --remove: do not ask for confirmation.' },
  json: { help: 'With --list: print one JSON object per ACL.' },
} as const;

type OptionName = keyof typeof options;
export type AclsContext = ToolContext<OptionName>;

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
    return 0;
  },
  failure: (error) =>
    error instanceof UsageError
      ? undefined
      : { stdout: `Error while executing ACL command: ${apiException(error)}\n`, code: 1 },
};
