/** Decides which OIDC users may log in, and under which name. */
import { ANONYMOUS, isUnverified } from '@skarab/security';
import { ConsoleError } from '../host/console-error.ts';
import type { Settings } from '../routes/api.ts';

type Claims = Readonly<Record<string, unknown>>;
type Rules = Pick<Settings, 'oidcUserClaim' | 'oidcUsers' | 'oidcGroups' | 'oidcGroupsClaim' | 'oidcDomains'>;

const claimAt = (claims: Claims, path: string): unknown =>
  claims[path] ?? path.split('.').reduce<unknown>((inner, name) => (inner as Claims | undefined)?.[name], claims);

/** Whether the ID token lacks a claim that `authorizeUser` needs. Some providers put only `sub` into the ID token. */
export function needsUserInfo(
  claims: Claims,
  { oidcUserClaim, oidcGroups, oidcGroupsClaim, oidcDomains }: Rules,
): boolean {
  const usesEmail = oidcUserClaim === 'email' || oidcDomains.length > 0;
  const names = [
    oidcUserClaim,
    ...(usesEmail ? ['email', 'email_verified'] : []),
    ...(oidcGroups.length > 0 ? [oidcGroupsClaim] : []),
  ];
  return names.some((name) => claimAt(claims, name) === undefined);
}

/**
 * Returns the user's name.
 *
 * @throws ConsoleError 401 if the name claim is missing or unverified.
 * @throws ConsoleError 403 if the allowlists do not admit the user.
 */
export function authorizeUser(claims: Claims, rules: Rules): string {
  const { oidcUserClaim: claim, oidcUsers, oidcGroups, oidcGroupsClaim, oidcDomains } = rules;
  const user = claims[claim];
  if (typeof user !== 'string' || user === '')
    throw new ConsoleError(401, `The issuer has sent no claim ${claim}.`, 'Check oidc.user.claim and oidc.scope.');
  if (isUnverified(claims, claim))
    throw new ConsoleError(401, `The issuer has not verified the claim ${claim}.`, 'Verify it in your account there.');

  const groups = [claimAt(claims, oidcGroupsClaim)].flat();
  const domain =
    String(claims['email_verified']) === 'true' ? /@([^@]+)$/.exec(String(claims['email']))?.[1] : undefined;
  const isAllowed =
    // Nobody may log in as ANONYMOUS, because clusters often give that principal the permissions of an internal
    // listener.
    user !== ANONYMOUS.name &&
    (oidcUsers.length === 0 || oidcUsers.includes(user)) &&
    (oidcGroups.length === 0 || oidcGroups.some((group) => groups.includes(group))) &&
    (oidcDomains.length === 0 || oidcDomains.some((one) => one.toLowerCase() === domain?.toLowerCase()));
  if (isAllowed) return user;
  throw new ConsoleError(403, `${user} may not use this console.`, 'Ask its administrators; see oidc.allowed.*.');
}
