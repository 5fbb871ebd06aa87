/** The actions of `skarab delegation-tokens`. */

import type { DelegationToken } from '@skarab/client';
import {
  createDelegationToken,
  describeDelegationTokens,
  expireDelegationToken,
  renewDelegationToken,
} from '@skarab/client/admin';
import type { Output } from '@skarab/command-line';
import { principalsIn } from '../acls/acl-rules.ts';
import { columns } from '../columns.ts';
import type { DelegationTokensContext } from './delegation-tokens-options.ts';

const HEADER = ['TOKENID', 'HMAC', 'OWNER', 'REQUESTER', 'RENEWERS', 'ISSUEDATE', 'EXPIRYDATE', 'MAXDATE'];
const WIDTHS = [15, 30, 15, 15, 25, 15, 15, 15];

export async function createToken({ args, stdout, connect }: DelegationTokensContext): Promise<void> {
  const renewers = principalsIn(args.values('renewer-principal'));
  const [owner] = principalsIn(args.values('owner-principal'));
  const maxLifetimeMs = args.long('max-life-time-period')!;
  const isJson = args.has('json');
  if (!isJson)
    stdout.write(
      `Calling create token operation with renewers :${listText(renewers)} , max-life-time-period :${maxLifetimeMs}\n`,
    );
  const client = await connect();
  const token = await createDelegationToken(client, { owner, renewers, maxLifetimeMs: Number(maxLifetimeMs) });
  if (!isJson) stdout.write(`Created delegation token with tokenId : ${token.tokenId}\n`);
  printTokens([token], isJson, stdout);
}

export async function renewToken({ args, stdout, connect }: DelegationTokensContext): Promise<void> {
  const hmac = args.value('hmac')!;
  const renewPeriodMs = args.long('renew-time-period')!;
  stdout.write(`Calling renew token operation with hmac :${hmac} , renew-time-period :${renewPeriodMs}\n`);
  const bytes = Buffer.from(hmac, 'base64');
  const expiryTimestamp = await renewDelegationToken(await connect(), bytes, Number(renewPeriodMs));
  stdout.write(`Completed renew operation. New expiry date : ${dateText(expiryTimestamp)}`);
}

export async function expireToken({ args, stdout, connect }: DelegationTokensContext): Promise<void> {
  const hmac = args.value('hmac')!;
  const expiryTimePeriodMs = args.long('expiry-time-period')!;
  stdout.write(`Calling expire token operation with hmac :${hmac} , expire-time-period :${expiryTimePeriodMs}\n`);
  const bytes = Buffer.from(hmac, 'base64');
  const expiryTimestamp = await expireDelegationToken(await connect(), bytes, Number(expiryTimePeriodMs));
  stdout.write(`Completed expire operation. New expiry date : ${dateText(expiryTimestamp)}`);
}

export async function describeTokens({ args, stdout, connect }: DelegationTokensContext): Promise<void> {
  const owners = principalsIn(args.values('owner-principal'));
  const isJson = args.has('json');
  if (!isJson)
    stdout.write(
      owners.length === 0
        ? 'Calling describe token operation for current user.\n'
        : `Calling describe token operation for owners: ${listText(owners)}\n`,
    );
  const tokens = await describeDelegationTokens(await connect(), owners.length === 0 ? undefined : owners);
  if (!isJson) stdout.write(`Total number of tokens : ${tokens.length}`);
  printTokens(tokens, isJson, stdout);
}

const listText = (principals: readonly string[]): string => `[${principals.join(', ')}]`;

function printTokens(tokens: readonly DelegationToken[], isJson: boolean, stdout: Output): void {
  if (isJson) {
    for (const token of tokens) stdout.write(`${JSON.stringify({ ...token, hmac: token.hmac.toString('base64') })}\n`);
    return;
  }
  stdout.write(`\n${columns(HEADER, WIDTHS)}\n`);
  for (const token of tokens) {
    const values = [
      token.tokenId,
      token.hmac.toString('base64'),
      token.owner,
      token.requester,
      listText(token.renewers),
      ...[token.issueTimestamp, token.expiryTimestamp, token.maxTimestamp].map(dateText),
    ];
    stdout.write(`\n${columns(values, WIDTHS)}\n`);
  }
}

/** Returns `2026-01-31T23:59` in local time. */
function dateText(timestampMs: number): string {
  const date = new Date(timestampMs);
  const local = new Date(date.getTime() - date.getTimezoneOffset() * 60_000);
  return local.toISOString().slice(0, 16);
}
