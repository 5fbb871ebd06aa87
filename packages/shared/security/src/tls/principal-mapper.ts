/**
 * `ssl.principal.mapping.rules`: short names for the subjects of client certificates. The first rule that matches the whole subject applies.
 *
 * Source: org.apache.kafka.common.security.ssl.SslPrincipalMapper, KIP-371.
 */
import { ConfigError } from '@skarab/base';

/** Returns the name of a subject; undefined if no rule applies to it. */
export type PrincipalMapper = (distinguishedName: string) => string | undefined;

const OPTION = 'ssl.principal.mapping.rules';
const DEFAULT = 'DEFAULT';
/** `RULE:pattern/replacement/`, then `L` or `U` for lower or upper case. A backslash escapes a slash. */
const ruleForm = /RULE:((?:\\.|[^\\/])*)\/((?:\\.|[^\\/])*)\/([LU]?)/y;
const separator = /\s*(?:,\s*|$)/y;

/** Errors: ConfigError for an invalid rule. */
export function parsePrincipalMapper(text: string): PrincipalMapper {
  const rules = parseRules(text.trim());
  return (name) => {
    for (const rule of rules) {
      const mapped = rule(name);
      if (mapped !== undefined) return mapped;
    }
    return undefined;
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

function newRule(pattern: string, replacement: string, letterCase: string): PrincipalMapper {
  const whole = compile(`^(?:${pattern})$`, pattern);
  const part = compile(pattern, pattern, 'g');
  return (name) => {
    if (!whole.test(name)) return undefined;
    const mapped = name.replace(part, (...match) => expand(replacement, groupsOf(match)));
    if (letterCase === 'L') return mapped.toLowerCase();
    return letterCase === 'U' ? mapped.toUpperCase() : mapped;
  };
}

/** The arguments of a replacer are the match, its groups, the position and the text, and an object if there are named groups. */
function groupsOf(match: unknown[]): (string | undefined)[] {
  const position = match.findLastIndex((one) => typeof one === 'number');
  return match.slice(0, position) as (string | undefined)[];
}

/** Replaces `$1` by a group, as Java does. References to missing groups remain as they are. */
function expand(replacement: string, groups: readonly (string | undefined)[]): string {
  return replacement.replace(/\\(.)|\$(\d+)/gs, (reference, escaped: string | undefined, digits = '') => {
    if (escaped !== undefined) return escaped;
    for (let length = digits.length; length > 0; length--) {
      const group = Number(digits.slice(0, length));
      if (group < groups.length) return (groups[group] ?? '') + digits.slice(length);
    }
    return reference;
  });
}

function compile(source: string, pattern: string, flags = ''): RegExp {
  try {
    return new RegExp(source, `u${flags}`);
  } catch (error) {
    throw new ConfigError(OPTION, pattern, `not a valid pattern: ${(error as Error).message}`);
  }
}

function invalid(text: string, position: number): ConfigError {
  const reason = `expected DEFAULT or RULE:pattern/replacement/[LU] at \`${text.slice(position)}\``;
  return new ConfigError(OPTION, text, reason);
}
