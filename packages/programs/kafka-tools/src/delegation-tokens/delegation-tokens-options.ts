/** The options of `kafka-delegation-tokens.sh`. */
import { CONNECTION_OPTIONS, type ToolContext } from '../kafka-tool.ts';

export const options = {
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
