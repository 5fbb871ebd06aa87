/** Parses rows in the text format of PostgreSQL's COPY command. */
import type { Buffer } from 'node:buffer';
import type { Tuple } from './pgoutput.ts';

const ESCAPED: Readonly<Record<string, string>> = { b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' };
const unescapeLetter = (_: string, letter: string): string => ESCAPED[letter] ?? letter;

/** Decodes one line of `COPY TO` output into the same column strings that pgoutput would send for that row. */
export function decodeCopyRow(bytes: Buffer): Tuple {
  const line = bytes.toString(undefined, 0, bytes.length - 1);
  const values: (string | null)[] = line.split('\t');
  if (!line.includes('\\')) return values;
  for (let index = 0; index < values.length; index++) {
    const text = values[index]!;
    if (text === '\\N') values[index] = null;
    else if (text.includes('\\')) values[index] = text.replace(/\\(.)/gs, unescapeLetter);
  }
  return values;
}
