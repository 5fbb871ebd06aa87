/**
 * The forms in which the page shows JSON. The search uses the same functions, so it finds what the page shows. They
 * rearrange tokens instead of parsing, which would round long numbers and drop duplicate keys.
 */

/** The maximum number of characters or bytes of a field to show. A browser needs seconds to lay out a million. */
export const SHOWN_LENGTH = 200_000;

/** The last string may lack its closing quote, because the text may be only the beginning of a field. */
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"?|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s{}[\],:"]+/g;
const ESCAPE = /\\ud[89ab][\da-f]{2}\\ud[c-f][\da-f]{2}|\\u[\da-f]{4}|\\["\\/bfnrt]/gi;
/** These stay escaped, because they would end the string, or could not be seen. */
const UNPRINTABLE = /["\\\p{C}\p{Zl}\p{Zp}]/u;
const MAX_DEPTH = 40;

function characterOf(sequence: string): string {
  try {
    return JSON.parse(`"${sequence}"`);
  } catch {
    return sequence;
  }
}

/** Replaces every escape sequence with its character. */
export const unescaped = (json: string): string => json.replace(ESCAPE, characterOf);

const readable = (token: string): string =>
  token.replace(ESCAPE, (sequence) => (UNPRINTABLE.test(characterOf(sequence)) ? sequence : characterOf(sequence)));

/** Returns the tokens without the whitespace between them, and with `ü` for `\u00fc`. */
export const compactTokens = (json: string): string[] =>
  (json.match(TOKEN) ?? []).map((token) => (token.startsWith('"') ? readable(token) : token.replace(/\s+/, '')));

/** Like `compactTokens`, but with line breaks and indentation as further tokens. */
export function indentedTokens(json: string): string[] {
  let depth = 0;
  const newLine = (step: number): string => {
    depth += step;
    return `\n${'  '.repeat(Math.max(0, Math.min(MAX_DEPTH, depth)))}`;
  };
  return compactTokens(json).flatMap((token) => {
    if (token === '{' || token === '[') return [token, newLine(1)];
    if (token === '}' || token === ']') return [newLine(-1), token];
    if (token === ',') return [token, newLine(0)];
    return token === ':' ? ': ' : token;
  });
}
