import { nearest } from '@skarab/base';

const MAX_EDITS = 3;

/**
 * Returns the entry of `names` that `unknown` is probably a misspelling of: the two differ in case, separators or a few
 * letters. Returns undefined if no entry is that close.
 */
export function misspelledName(unknown: string, names: readonly string[]): string | undefined {
  if (names.includes(unknown)) return undefined;
  return nearest(unknown.toLowerCase().replace(/[_-]/g, '.'), names, MAX_EDITS);
}
