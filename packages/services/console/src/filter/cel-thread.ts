/** The entry point of the worker thread that evaluates CEL filters on records. */
import { Buffer } from 'node:buffer';
import { workerData } from 'node:worker_threads';
import { messageOf } from '@skarab/base';
import { serveCalls } from '@skarab/threads/calls';
import { CelProgram, type FilterResult } from './cel-program.ts';
import { type RecordBatch, unpackBatch, type Variable } from './record-batch.ts';

interface FilterRequest {
  readonly expression: string;
  readonly batch: RecordBatch;
}

export interface FilterResponse {
  /** The error message if the expression is not a valid filter. */
  readonly error?: string;
  readonly variables: readonly Variable[];
  readonly results: readonly FilterResult[];
}

export interface FilterMethods {
  /** Does nothing. Its response shows that the thread has started. */
  ping(): void;
  evaluate(request: FilterRequest): FilterResponse;
}

// Disable stack traces. Every record that lacks a field causes an error, and capturing a stack trace would cost more
// than the evaluation itself.
Error.stackTraceLimit = 0;

const buffer = Buffer.from(workerData as SharedArrayBuffer);
let last: { readonly expression: string; readonly program: CelProgram } | undefined;

function evaluate({ expression, batch }: FilterRequest): FilterResponse {
  try {
    if (last?.expression !== expression) last = { expression, program: new CelProgram(expression) };
  } catch (error) {
    return { error: messageOf(error), variables: [], results: [] };
  }
  const { program } = last;
  const results = unpackBatch(batch, program.variables, buffer).map((record) => program.evaluate(record));
  return { variables: program.variables, results };
}

serveCalls({ ping() {}, evaluate } satisfies FilterMethods);
