/**
 * Translates a topic name pattern into RE2 syntax, so that brokers can match it (KIP-848).
 *
 * Topic names can contain only 65 different characters, so each character class becomes an explicit list of characters.
 * The result is also a JavaScript regular expression with the same meaning.
 */
import type { PatternNode } from './parser.ts';
import { PatternSyntaxError } from './pattern-reader.ts';

const NAME_CHARACTERS = [...'0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz._-'];

/** @throws PatternSyntaxError if the pattern needs backtracking. */
export function toRe2(node: PatternNode): string {
  switch (node.kind) {
    case 'character': {
      const members = NAME_CHARACTERS.filter((character) => node.set(character.charCodeAt(0)));
      return members.length === NAME_CHARACTERS.length ? '.' : `[${members.join('') || ' '}]`;
    }
    case 'anchor':
      return node.re2;
    case 'sequence':
      return node.parts.map(toRe2).join('');
    case 'alternatives':
      return `(?:${node.parts.map(toRe2).join('|')})`;
    case 'capture':
      return toRe2(node.body);
    case 'repetition':
      return `(?:${toRe2(node.body)}){${node.min},${Number.isFinite(node.max) ? node.max : ''}}`;
    default:
      throw new PatternSyntaxError(
        'Lookaround, backreferences, atomic groups and possessive quantifiers are not supported',
      );
  }
}
