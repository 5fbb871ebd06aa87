/** Decides which OIDC users may log in, and under which name. */
import { ANONYMOUS, isUnverified } from '@skarab/security';
import { ConsoleError } from '../host/console-error.ts';
import type { Settings } from '../routes/api.ts';

type Claims = Readonly<Record<string, unknown>>;
type Rules = Pick<
  Settings,
  'oidcUserClaim' | 'oidcUsers' | 'oidcGroups' | 'oidcWriteGroups' | 'oidcGroupsClaim' | 'oidcDomains'
>;

const claimAt = (claims: Claims, path: string): unknown =>
  claims[path] ?? path.split('.').reduce<unknown>((inner, name) => (inner as Claims | undefined)?.[name], claims);

/** Whether the ID token lacks a claim that `authorizeUser` needs. Some providers put only `sub` into the ID token. */
export function needsUserInfo(
  claims: Claims,
  { oidcUserClaim, oidcGroups, oidcWriteGroups, oidcGroupsClaim, oidcDomains }: Rules,
): boolean {
  const usesEmail = oidcUserClaim === 'email' || oidcDomains.length > 0;
  const names = [
    oidcUserClaim,
    ...(usesEmail ? ['email', 'email_verified'] : []),
    ...(oidcGroups.length + oidcWriteGroups.length > 0 ? [oidcGroupsClaim] : []),
  ];
  return names.some((name) => claimAt(claims, name) === undefined);
}

export class NotAdmittedError extends ConsoleError {
  readonly user: string;

  constructor(user: string) {
    super(403, `${user} may not use this console.`, 'Ask its administrators; see oidc.allowed.*.');
    this.user = user;
  }
}

export interface OidcUser {
  readonly name: string;
  /** Whether the user is in none of `oidc.write.groups`, and so may change nothing. */
  readonly isViewer: boolean;
}

/**
 * Returns the user whom the claims describe.
 *
 * @throws ConsoleError 401 if the name claim is missing or unverified.
 * @throws NotAdmittedError if the allowlists do not admit the user.
 */
export function authorizeUser(claims: Claims, rules: Rules): OidcUser {
  const { oidcUserClaim: claim, oidcUsers, oidcGroups, oidcWriteGroups, oidcGroupsClaim, oidcDomains } = rules;
  const user = claims[claim];
  if (typeof user !== 'string' || user === '')
    throw new ConsoleError(401, `The issuer has sent no claim ${claim}.`, 'Check oidc.user.claim and oidc.scope.');
  if (isUnverified(claims, claim))
    throw new ConsoleError(401, `The issuer has not verified the claim ${claim}.`, 'Verify it in your account there.');

  const groups = [claimAt(claims, oidcGroupsClaim)].flat();
  const passes = (wanted: readonly string[]): boolean =>
    wanted.length === 0 || wanted.some((group) => groups.includes(group));
  const domain =
    String(claims['email_verified']) === 'true' ? /@([^@]+)$/.exec(String(claims['email']))?.[1] : undefined;
  const isAllowed =
    // Nobody may log in as ANONYMOUS, because clusters often give that principal the permissions of an internal
    // listener.
    user !== ANONYMOUS.name &&
    (oidcUsers.length === 0 || oidcUsers.includes(user)) &&
    passes(oidcGroups) &&
    (oidcDomains.length === 0 || oidcDomains.some((one) => one.toLowerCase() === domain?.toLowerCase()));
  if (isAllowed) return { name: user, isViewer: !passes(oidcWriteGroups) };
  throw new NotAdmittedError(user);
}
