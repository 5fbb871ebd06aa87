/** The options of `kafka-acls.sh`. */
import { CONNECTION_OPTIONS, CONTROLLER_OPTION, type ToolContext } from '../kafka-tool.ts';

export const options = {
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
  'allow-host': {
    value: 'HOST',
    help: 'An address or CIDR range from which access is allowed; all by default. May be repeated.',
  },
  'deny-host': {
    value: 'HOST',
    help: 'An address or CIDR range from which access is denied; all by default. May be repeated.',
  },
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

export type OptionName = keyof typeof options;
export type AclsContext = ToolContext<OptionName>;
