/** The thread that evaluates filters. */
import { Buffer } from 'node:buffer';
import { workerData } from 'node:worker_threads';
import { serveCalls } from '@skarab/threads/calls';
import { CelProgram, type Verdict } from './cel-program.ts';
import { type RecordGroup, unpacked, type Variable } from './record-group.ts';

interface FilterRequest {
  readonly expression: string;
  readonly group: RecordGroup;
}

export interface FilterResponse {
  /** The error message if the expression is not a valid filter. */
  readonly refusal?: string;
  readonly variables: readonly Variable[];
  readonly verdicts: readonly Verdict[];
}

export interface FilterMethods {
  /** Does nothing. Its response shows that the thread has started. */
  ping(): void;
  evaluate(request: FilterRequest): FilterResponse;
}

// Every record that lacks a field causes an error, and capturing its stack trace would cost more than the evaluation itself.
Error.stackTraceLimit = 0;

const buffer = Buffer.from(workerData as SharedArrayBuffer);
let last: { readonly expression: string; readonly program: CelProgram } | undefined;

function evaluate({ expression, group }: FilterRequest): FilterResponse {
  try {
    if (last?.expression !== expression) last = { expression, program: new CelProgram(expression) };
  } catch (error) {
    return { refusal: (error as Error).message, variables: [], verdicts: [] };
  }
  const { program } = last;
  const verdicts = unpacked(group, program.variables, buffer).map((record) => program.verdictOn(record));
  return { variables: program.variables, verdicts };
}

serveCalls({ ping() {}, evaluate } satisfies FilterMethods);
