/** Helpers for dumping any type of file: they collect problems and format entries. */

import { resolve } from 'node:path';
import { getOrInsert } from '@skarab/base';
import type { Output } from '@skarab/command-line';

/** Collects the problems found in the files, grouped by title and file. They are printed after the dump. */
export class Findings {
  readonly #lines = new Map<string, string[]>();

  add(title: string, file: string, line: string): void {
    const heading = `${title}${resolve(file)}`;
    getOrInsert(this.#lines, heading, () => []).push(line);
  }

  print(stderr: Output): void {
    for (const [heading, lines] of this.#lines) stderr.write(`${[heading, ...lines].join('\n')}\n`);
  }
}

/** Prints an entry of an index. */
export type PrintEntry = (fields: Readonly<Record<string, unknown>>) => void;

export const optionalText = (value: number | null): string =>
  value === null ? 'OptionalLong.empty' : `OptionalLong[${value}]`;

/** Returns `name: value name: value …`. */
export function fieldTexts(fields: Readonly<Record<string, unknown>>): string {
  return Object.entries(fields)
    .map(([name, value]) => `${name}: ${String(value)}`)
    .join(' ');
}
