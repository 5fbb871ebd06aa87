/**
 * Emits the error table.
 */
import { MARKER } from './emit-file.ts';
import type { ErrorRow } from './java-facts.ts';

/** Returns the text of `errors.ts`. */
export function emitErrors(rows: readonly ErrorRow[]): string {
  const codes = (accept: (row: ErrorRow) => boolean): string =>
    rows
      .filter(accept)
      .map(({ code }) => code)
      .join(', ');

  return `${MARKER}

/** The protocol's error codes, by Kafka's names. */
export const ErrorCode = {
${rows.map(({ name, code }) => `  ${name}: ${code},`).join('\n')}
} as const;

/** An error code. A decoded message may contain a code that is not in the table, if a newer node sent it. */
export type ErrorCode = (typeof ErrorCode)[keyof typeof ErrorCode];

const names: ReadonlyMap<number, string> = new Map(Object.entries(ErrorCode).map(([name, code]) => [code, name]));
const retriable: ReadonlySet<number> = new Set([${codes((row) => row.retriable)}]);
const staleMetadata: ReadonlySet<number> = new Set([${codes((row) => row.staleMetadata)}]);

const messages: ReadonlyMap<number, string> = new Map([
${rows
  .filter(({ message }) => message !== '')
  .map(({ code, message }) => `  [${code}, ${JSON.stringify(message)}],`)
  .join('\n')}
]);

/** Returns Kafka's name of an error code; UNKNOWN_SERVER_ERROR if the code is unknown. */
export function errorName(code: number): string {
  return names.get(code) ?? 'UNKNOWN_SERVER_ERROR';
}

/** Returns Kafka's default message for an error code, which clients and tools print; null for NONE and for unknown codes. */
export function defaultErrorMessage(code: number): string | null {
  return messages.get(code) ?? null;
}

/** Whether the same request may succeed later. */
export function isRetriable(code: number): boolean {
  return retriable.has(code);
}

/** Whether the error means that the client's metadata is stale. */
export function isStaleMetadata(code: number): boolean {
  return staleMetadata.has(code);
}
`;
}
