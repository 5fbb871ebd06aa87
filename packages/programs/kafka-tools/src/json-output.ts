/**
 * Implements `--json` for the tools whose results are not tables. JSON objects go to standard output, and the
 * human-readable text moves to standard error.
 */
import type { Output } from '@skarab/command-line';

export const JSON_RESULT_OPTION = {
  help: 'Print the result as a JSON object, and all text on standard error.',
} as const;

export interface Outputs {
  readonly text: Output;
  /** Does nothing without `--json`. */
  readonly printJson: (result: object) => void;
}

interface JsonContext {
  readonly args: { has(name: 'json'): boolean };
  readonly stdout: Output;
  readonly stderr: Output;
}

export function outputsOf({ args, stdout, stderr }: JsonContext): Outputs {
  if (!args.has('json')) return { text: stdout, printJson: () => {} };
  return { text: stderr, printJson: (result) => void stdout.write(`${JSON.stringify(result, withoutBigInt)}\n`) };
}

const withoutBigInt = (_name: string, value: unknown): unknown => (typeof value === 'bigint' ? Number(value) : value);
