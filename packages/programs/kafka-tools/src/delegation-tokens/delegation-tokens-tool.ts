/**
 * `skarab delegation-tokens` and `kafka-delegation-tokens.sh`. Source: org.apache.kafka.tools.DelegationTokenCommand.
 */
import { UsageError } from '@skarab/command-line';
import { apiException } from '../client/api-exception.ts';
import type { KafkaTool } from '../kafka-tool.ts';
import { options } from './delegation-tokens-options.ts';

const ACTIONS = ['create', 'renew', 'expire', 'describe'] as const;

export const delegationTokensTool: KafkaTool<keyof typeof options> = {
  name: 'delegation-tokens',
  summary: 'create, renew, expire and show delegation tokens',
  description: [
    'Needs a --command-config with credentials. Exactly one of --create, --renew, --expire and --describe is required.',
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
  },
  failure: (error) => (error instanceof UsageError ? undefined : { stderr: `${apiException(error)}\n`, code: 1 }),
};
