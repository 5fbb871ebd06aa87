/** Files that tools read. */
import { readFileSync } from 'node:fs';
import { StateError } from '@skarab/base';

/** Errors: `StateError`. */
export function readTextFile(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch (error) {
    throw new StateError(`cannot read ${file}: ${(error as NodeJS.ErrnoException).code}`);
  }
}

/** Reads a file with a JSON object. Errors: `StateError`. */
export function readJsonFile(file: string): Record<string, unknown> {
  const text = readTextFile(file);
  try {
    const value: unknown = JSON.parse(text);
    if (typeof value === 'object' && value !== null) return value as Record<string, unknown>;
  } catch {
    // Reported below.
  }
  throw new StateError(`${file} does not contain a JSON object`);
}
