/**
 * Loads the code that formats log directories once a command needs it, because the server's packages take most of the
 * start.
 */
import type { FormatRequest } from '@skarab/metadata';

/**
 * Formats directories and prints a line for each.
 *
 * @throws Error with Kafka's text; directories formatted before the error stay formatted.
 */
export type FormatDirectories = (request: FormatRequest, print: (line: string) => void) => Promise<void>;

export const loadFormatter = async (): Promise<FormatDirectories> =>
  (await import('./format-directories.ts')).formatDirectories;
