/** Files that tools read. */
import { readFileSync } from 'node:fs';
import { StateError } from '@skarab/base';

/** @throws StateError */
export function readBytes(file: string): Buffer {
  try {
    return readFileSync(file);
  } catch (error) {
    throw new StateError(`cannot read ${file}: ${(error as NodeJS.ErrnoException).code}`);
  }
}

/** @throws StateError */
export function readTextFile(file: string): string {
  return readBytes(file).toString();
}

/**
 * Reads a file with a JSON object.
 *
 * @throws StateError
 */
export function readJsonFile(file: string): Record<string, unknown> {
  return parseObject(readTextFile(file), `${file} does not contain a JSON object`);
}

/** @throws StateError with `message` if the text is not a JSON object. */
export function parseObject(text: string, message: string): Record<string, unknown> {
  try {
    const value: unknown = JSON.parse(text);
    if (typeof value === 'object' && value !== null) return value as Record<string, unknown>;
  } catch {
    // Ignore the error. Invalid JSON is reported below, like any other value that is not an object.
  }
  throw new StateError(message);
}

export function duplicatesIn<T>(values: readonly T[]): T[] {
  return [...new Set(values.filter((value, at) => values.indexOf(value) !== at))];
}
