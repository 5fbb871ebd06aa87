/**
 * Loads the code that formats log directories only when a command needs it, because loading the server's packages takes
 * most of the startup time.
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
