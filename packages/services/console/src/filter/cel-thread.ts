/** The thread that evaluates filters. Its first message says that it is ready, and then it responds to each `FilterRequest`. */
import { Buffer } from 'node:buffer';
import { parentPort, workerData } from 'node:worker_threads';
import { CelProgram, type Verdict } from './cel-program.ts';
import { type RecordGroup, unpacked, type Variable } from './record-group.ts';

export interface FilterRequest {
  readonly expression: string;
  readonly group: RecordGroup;
}

export interface FilterResponse {
  /** Why the expression is no filter. */
  readonly refusal?: string;
  readonly variables: readonly Variable[];
  readonly verdicts: readonly Verdict[];
}

// Each record that lacks a field causes an error, whose stack would cost more than all the rest.
Error.stackTraceLimit = 0;

const buffer = Buffer.from(workerData as SharedArrayBuffer);
let last: { readonly expression: string; readonly program: CelProgram } | undefined;

function responseTo({ expression, group }: FilterRequest): FilterResponse {
  try {
    if (last?.expression !== expression) last = { expression, program: new CelProgram(expression) };
  } catch (error) {
    return { refusal: (error as Error).message, variables: [], verdicts: [] };
  }
  const { program } = last;
  const verdicts = unpacked(group, program.variables, buffer).map((record) => program.verdictOn(record));
  return { variables: program.variables, verdicts };
}

parentPort!.on('message', (request: FilterRequest) => parentPort!.postMessage(responseTo(request)));
parentPort!.postMessage('ready');
