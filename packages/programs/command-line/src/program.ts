/**
 * The type of the programs in this package: functions of arguments and environment that write text and return an exit
 * code.
 *
 * main.ts connects a program to the process; tests call it directly and read its output.
 */
import type { Environment } from './options/environment.ts';

export interface ProgramContext {
  readonly args: readonly string[];
  readonly env: Environment;
  readonly stdout: Output;
  readonly stderr: Output;
  /** Reads the lines of standard input. */
  readonly readLines: (dialog?: Dialog) => AsyncIterable<string>;
  /**
   * Resolves with the name of the signal that asks the program to stop. If the program does not await this promise, the
   * signal ends the process.
   */
  readonly endRequested: Promise<string>;
  /** Registers a listener for SIGHUP, which then no longer ends the process. */
  readonly onHangup: (listener: () => void) => void;
}

/** The prompt and the tab completion that a program uses when it reads lines from a terminal. */
export interface Dialog {
  readonly prompt: string;
  /** Returns the possible completions of a line, and the part of the line that they replace. */
  readonly complete: (line: string) => [string[], string];
}

export interface Output {
  write(text: string | Buffer): unknown;
  /** Registers a listener that is called when the output has lost its reader, as with a closed pipe. */
  on?(event: 'error', listener: (error: Error) => void): unknown;
  readonly isTTY?: boolean;
  /** Width of the terminal. */
  readonly columns?: number;
}

/** Resolves with the exit code: 0 for success, 1 for a failure, 2 for invalid arguments. */
export type Program = (context: ProgramContext) => Promise<number>;
