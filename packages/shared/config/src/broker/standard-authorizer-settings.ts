/**
 * The settings of Kafka's StandardAuthorizer, which are not part of the broker's configuration definitions.
 *
 * Source: org.apache.kafka.metadata.authorizer.StandardAuthorizer.
 */
import { ruleError } from './requirement.ts';

export const STANDARD_AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';
const SUPER_USERS = 'super.users';
const ALLOW_EVERYONE = 'allow.everyone.if.no.acl.found';
export const STANDARD_AUTHORIZER_CONFIGS: ReadonlySet<string> = new Set([SUPER_USERS, ALLOW_EVERYONE]);

export interface StandardAuthorizerSettings {
  /** The principals that may perform every operation, in the form `User:alice`. */
  readonly superUsers: ReadonlySet<string>;
  /** Whether access to resources without ACLs is allowed. */
  readonly allowsWithoutAcl: boolean;
}

/** @throws ConfigError for a super user without a type. */
export function standardAuthorizerSettings(properties: ReadonlyMap<string, string>): StandardAuthorizerSettings {
  const users = (properties.get(SUPER_USERS) ?? '').split(';').map((user) => user.trim());
  const superUsers = users.filter((user) => user !== '');
  for (const user of superUsers) {
    if (!user.includes(':'))
      throw ruleError(SUPER_USERS, `expected a string in format principalType:principalName but got ${user}`);
  }
  const allowsWithoutAcl = properties.get(ALLOW_EVERYONE)?.trim().toLowerCase() === 'true';
  return { superUsers: new Set(superUsers), allowsWithoutAcl };
}
