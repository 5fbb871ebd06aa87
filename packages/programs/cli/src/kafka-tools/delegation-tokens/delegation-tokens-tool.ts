/** `skarab delegation-tokens` and `kafka-delegation-tokens.sh`. Source: org.apache.kafka.tools.DelegationTokenCommand. */
import { apiException } from '../../client/api-exception.ts';
import { UsageError } from '../../options/usage-error.ts';
import { CONNECTION_OPTIONS, type KafkaTool, type ToolContext } from '../kafka-tool.ts';

const options = {
  ...CONNECTION_OPTIONS,
  create: { help: 'Create a token. Needs --max-life-time-period.' },
  renew: { help: 'Renew a token. Needs --hmac and --renew-time-period.' },
  expire: { help: 'Let a token expire. Needs --hmac and --expiry-time-period.' },
  describe: { help: 'Show the tokens of the user, or those of --owner-principal.' },
  'owner-principal': {
    value: 'PRINCIPAL',
    isOptional: true,
    help: 'The owner of a new token, or of the tokens to describe: User:NAME. May be repeated with --describe.',
  },
  'renewer-principal': {
    value: 'PRINCIPAL',
    isOptional: true,
    help: 'With --create: a user who may renew the token: User:NAME. May be repeated.',
  },
  'max-life-time-period': {
    value: 'MS',
    isOptional: true,
    bits: 64,
    help: 'With --create: how long the token can be renewed; -1 for the maximum of the brokers.',
  },
  'renew-time-period': {
    value: 'MS',
    isOptional: true,
    bits: 64,
    help: 'With --renew: when the token expires; -1 for the default of the brokers.',
  },
  'expiry-time-period': {
    value: 'MS',
    isOptional: true,
    bits: 64,
    help: 'With --expire: when the token expires; -1 for now.',
  },
  hmac: { value: 'HMAC', isOptional: true, help: 'With --renew and --expire: the secret of the token.' },
  json: { help: 'With --create and --describe: print one JSON object per token.' },
} as const;

export type DelegationTokensContext = ToolContext<keyof typeof options>;

const ACTIONS = ['create', 'renew', 'expire', 'describe'] as const;

export const delegationTokensTool: KafkaTool<keyof typeof options> = {
  name: 'delegation-tokens',
  summary: 'create, renew, expire and show delegation tokens',
  description: [
    'Needs a --command-config with a login. Exactly one of --create, --renew, --expire and --describe is required.',
  ],
  examples: [
    'skarab delegation-tokens --bootstrap-server localhost:9092 --command-config client.properties --create --max-life-time-period -1 --renewer-principal User:bob',
  ],
  intro: 'This tool helps to create, renew, expire, or describe delegation tokens.',
  options,
  check(args) {
    if (ACTIONS.filter((action) => args.has(action)).length !== 1)
      throw new UsageError('Command must include exactly one action: --create, --renew, --expire or --describe');
    args.require('bootstrap-server', 'command-config');
    if (args.has('create')) args.require('max-life-time-period');
    if (args.has('renew')) args.require('hmac', 'renew-time-period');
    if (args.has('expire')) args.require('hmac', 'expiry-time-period');
    args.exclude('create', 'hmac', 'renew-time-period', 'expiry-time-period');
    args.exclude('renew', 'renewer-principal', 'max-life-time-period', 'expiry-time-period', 'owner-principal');
    args.exclude('expire', 'renew', 'max-life-time-period', 'renew-time-period', 'owner-principal');
    args.exclude('describe', 'renew-time-period', 'max-life-time-period', 'hmac', 'expiry-time-period');
  },
  async run(context) {
    const { createToken, describeTokens, expireToken, renewToken } = await import('./manage-tokens.ts');
    const action = ACTIONS.find((name) => context.args.has(name))!;
    await { create: createToken, renew: renewToken, expire: expireToken, describe: describeTokens }[action](context);
    return 0;
  },
  failure: (error) => (error instanceof UsageError ? undefined : { stderr: `${apiException(error)}\n`, code: 1 }),
};
