/**
 * Maps Kerberos principals to user names by `sasl.kerberos.principal.to.local.rules`, such as `RULE:[2:$1](app.*)/L`
 * and `DEFAULT`.
 *
 * Source: org.apache.kafka.common.security.kerberos.KerberosShortNamer, KerberosRule.
 */

import { messageOf, StateError } from '@skarab/base';
import { JavaPattern, PatternLimitError } from '@skarab/base/java-regex';

/**
 * A mapping rule. It takes the realm and the one or two name components of a principal. It returns the user name, or
 * undefined if the rule does not apply.
 */
type Rule = (realm: string, ...components: readonly string[]) => string | undefined;

const RULE = /^(?:DEFAULT|RULE:\[(\d*):([^\]]*)\](?:\(([^)]*)\))?(?:s\/([^/]*)\/([^/]*)\/(g)?)?\/?([LU])?)$/;
const PRINCIPAL = /^([^/@]*)(?:\/([^/@]*))?@([^/@]*)$/;

/**
 * Returns a function that maps a principal such as `kafka/host@REALM` to a user name. That function returns undefined
 * if the principal is malformed or no rule applies.
 *
 * @throws StateError with Kafka's text.
 */
export function principalRules(
  defaultRealm: string,
  rules: readonly string[],
): (principal: string) => string | undefined {
  const parsed = rules.map((rule) => parseRule(defaultRealm, rule));
  return (principal) => {
    const [, service = '', host, realm = ''] = PRINCIPAL.exec(principal) ?? [];
    if (service === '') return undefined;
    const components = host === undefined ? [service] : [service, host];
    for (const rule of parsed) {
      const user = applied(rule, realm, components);
      if (user === null) return undefined;
      if (user !== undefined) return /^$|[/@]/.test(user) ? undefined : user;
    }
    return undefined;
  };
}

function parseRule(defaultRealm: string, text: string): Rule {
  const match = RULE.exec(text);
  if (match === null) throw new StateError(`Invalid rule: ${text}`);
  if (text === 'DEFAULT') return (realm, service) => (realm === defaultRealm ? service : undefined);
  const [, count, format = '', accepted, from, to = '', isRepeated, letters] = match;
  const condition = accepted === undefined ? undefined : compile(accepted, text);
  const pattern = from === undefined ? undefined : compile(from, text, to);
  return (...parameters) => {
    if (parameters.length - 1 !== Number(count)) return undefined;
    const base = format.replace(/\$(\d+)/g, (_, index: string) => parameters[Number(index)] ?? '');
    if (condition?.test(base) === false) return undefined;
    const user =
      pattern === undefined ? base : pattern[isRepeated === undefined ? 'replaceFirst' : 'replaceAll'](base, to);
    if (letters === undefined) return user;
    return letters === 'L' ? user.toLowerCase() : user.toUpperCase();
  };
}

/**
 * Applies one rule. Returns undefined if the rule does not match.
 * Returns null if matching is too costly. The caller must then stop, and not try the later rules.
 */
function applied(rule: Rule, realm: string, components: readonly string[]): string | undefined | null {
  try {
    return rule(realm, ...components);
  } catch (error) {
    if (error instanceof PatternLimitError) return null;
    throw error;
  }
}

function compile(source: string, rule: string, replacement = ''): JavaPattern {
  try {
    const pattern = new JavaPattern(source);
    pattern.checkReplacement(replacement);
    return pattern;
  } catch (error) {
    throw new StateError(`Invalid rule: ${rule}: ${messageOf(error)}`);
  }
}
