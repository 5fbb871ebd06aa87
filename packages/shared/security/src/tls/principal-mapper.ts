/**
 * Maps the subject of a client certificate to a short principal name, using `ssl.principal.mapping.rules`. The first
 * rule that matches the whole subject applies.
 *
 * Source: org.apache.kafka.common.security.ssl.SslPrincipalMapper, KIP-371.
 */

import { ConfigError, messageOf } from '@skarab/base';
import { JavaPattern } from '@skarab/base/java-regex';

/** Maps a certificate's subject to a principal name. Returns undefined if no rule applies. */
export type PrincipalMapper = (distinguishedName: string) => string | undefined;

const OPTION = 'ssl.principal.mapping.rules';
const DEFAULT = 'DEFAULT';
/** `RULE:pattern/replacement/`, then `L` or `U` for lower or upper case. A backslash escapes a slash. */
const ruleForm = /RULE:((?:\\.|[^\\/])*)\/((?:\\.|[^\\/])*)\/([LU]?)/y;
const separator = /\s*(?:,\s*|$)/y;

/** @throws ConfigError for an invalid rule. */
export function parsePrincipalMapper(text: string): PrincipalMapper {
  const rules = parseRules(text.trim());
  return (name) => {
    try {
      return rules
        .values()
        .map((rule) => rule(name))
        .find((mapped) => mapped !== undefined);
    } catch {
      // The name is too costly to match, or the replacement is invalid. Return no name, because a later rule must not
      // apply in place of this rule.
      return undefined;
    }
  };
}

function parseRules(text: string): PrincipalMapper[] {
  const rules: PrincipalMapper[] = [];
  for (let position = 0; position < text.length; ) {
    ruleForm.lastIndex = position;
    const found = ruleForm.exec(text);
    if (found !== null) {
      const [, pattern = '', replacement = '', letterCase = ''] = found;
      rules.push(newRule(pattern, replacement, letterCase));
      position = ruleForm.lastIndex;
    } else if (text.startsWith(DEFAULT, position)) {
      rules.push((name) => name);
      position += DEFAULT.length;
    } else if (text[position] !== ',') throw invalid(text, position);
    separator.lastIndex = position;
    if (!separator.test(text)) throw invalid(text, position);
    position = separator.lastIndex;
  }
  return rules;
}

function newRule(source: string, given: string, letterCase: string): PrincipalMapper {
  const pattern = compile(source);
  const replacement = withLiteralReferences(given, pattern.groupCount);
  return (name) => {
    if (!pattern.test(name)) return undefined;
    const mapped = pattern.replaceAll(name, replacement);
    if (letterCase === 'L') return mapped.toLowerCase();
    return letterCase === 'U' ? mapped.toUpperCase() : mapped;
  };
}

/**
 * Escapes the references to groups that the pattern lacks. JVM Kafka leaves such references in the result as they are,
 * although Java's regex replacement would reject them.
 */
function withLiteralReferences(replacement: string, groupCount: number): string {
  return replacement.replace(/\\.|\$(\d)/gs, (found, digit?: string) =>
    Number(digit) > groupCount ? `\\${found}` : found,
  );
}

function compile(source: string): JavaPattern {
  try {
    return new JavaPattern(source);
  } catch (error) {
    throw new ConfigError(OPTION, source, `not a valid pattern: ${messageOf(error)}`);
  }
}

function invalid(text: string, position: number): ConfigError {
  const reason = `expected DEFAULT or RULE:pattern/replacement/[LU] at \`${text.slice(position)}\``;
  return new ConfigError(OPTION, text, reason);
}
