import { nearest } from '@skarab/base';

const MAX_EDITS = 3;

/** Returns the one of `names` that an unknown name was meant to be: it differs in case, separators or a few letters. Undefined if there is none. */
export function misspelledName(unknown: string, names: readonly string[]): string | undefined {
  if (names.includes(unknown)) return undefined;
  return nearest(unknown.toLowerCase().replace(/[_-]/g, '.'), names, MAX_EDITS);
}
