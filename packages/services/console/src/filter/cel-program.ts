/**
 * Interprets a filter in the Common Expression Language (CEL). An expression can access only the record. But an
 * expression can run for hours, so only a worker thread may use this file.
 */

import { type CelInput, CelScalar, celEnv, celFunc, isCelError, parse, plan } from '@bufbuild/cel';
import { strings } from '@bufbuild/cel/ext';
import { messageOf } from '@skarab/base';
import { VARIABLES } from './cel-values.ts';
import type { FilterRecord, Variable } from './record-batch.ts';

/** Whether a record matches, or the error message if the expression has failed for it. */
export type FilterResult = boolean | string;

const { BYTES, STRING } = CelScalar;
/**
 * The CEL functions that can allocate large values. Their allocations are counted and limited, because the thread's
 * heap limit does not cover byte arrays, and one huge string can crash the whole process.
 */
const ALLOCATING = [
  ['_+_', [STRING, STRING], STRING],
  ['_+_', [BYTES, BYTES], BYTES],
  ['bytes', [STRING], BYTES],
  ['string', [BYTES], STRING],
] as const;
/** The functions of CEL's strings extension whose result is no larger than their input. */
const STRING_FUNCTIONS = /^(charAt|indexOf|lastIndexOf|lowerAscii|upperAscii|split|substring|trim)$/;
const MAX_ALLOCATED_LENGTH = 8 << 20;
const MAX_REASON_LENGTH = 200;

const standard = celEnv().funcs;
/** The total length of the strings and bytes that the current CEL evaluation has allocated. */
let allocatedLength = 0;
const environment = celEnv({
  funcs: [
    ...strings.filter(({ name }) => STRING_FUNCTIONS.test(name)),
    ...ALLOCATING.map(([name, parameters, result]) =>
      celFunc(name, parameters, result, (...values: (string | Uint8Array)[]) => {
        for (const { length } of values) allocatedLength += length;
        if (allocatedLength > MAX_ALLOCATED_LENGTH) throw new Error('the filter builds too much text');
        const value = standard.find(name)!.call(0, undefined, values);
        if (isCelError(value)) throw value;
        return value as string | Uint8Array;
      }),
    ),
  ],
});

export class CelProgram {
  /** The record variables that the expression uses. Only these are sent to the thread and parsed. */
  readonly variables: readonly Variable[];
  readonly #run: (inputs: Record<string, CelInput>) => unknown;

  /** @throws Error with a message for the user, if the expression is invalid or uses no record variable. */
  constructor(expression: string) {
    const all = Object.keys(VARIABLES) as Variable[];
    let unknown: string | undefined;
    try {
      const parsed = parse(expression);
      const names = nodesIn(parsed.expr, 'identExpr').map(({ name }) => name);
      const calls = nodesIn(parsed.expr, 'callExpr').map((call) => call.function!);
      unknown = calls.find((name) => /^[a-z]/i.test(name) && environment.funcs.find(name) === undefined);
      this.#run = plan(environment, parsed);
      this.variables = all.filter((name) => names.includes(name));
    } catch (error) {
      throw new Error(`The filter is not valid CEL: ${messageOf(error)}`);
    }
    if (this.variables.length === 0) throw new Error(`The filter uses none of ${all.join(', ')}.`);
    if (unknown !== undefined) throw new Error(`The filter calls ${unknown}, which is not a known function.`);
  }

  /**
   * Code path: console-search, step 7 — in a worker thread, parses the fields that the expression uses, and evaluates
   * it.
   */
  evaluate(record: FilterRecord): FilterResult {
    allocatedLength = 0;
    try {
      const inputs: Record<string, CelInput> = {};
      for (const name of this.variables) inputs[name] = VARIABLES[name](record);
      const result = this.#run(inputs);
      if (typeof result === 'boolean') return result;
      return isCelError(result) ? result.message.slice(0, MAX_REASON_LENGTH) : 'the result is neither true nor false';
    } catch (error) {
      return messageOf(error).slice(0, MAX_REASON_LENGTH);
    }
  }
}

/** Returns the nodes of one kind in a syntax tree. */
function nodesIn(tree: unknown, kind: string): { readonly name?: string; readonly function?: string }[] {
  if (typeof tree !== 'object' || tree === null) return [];
  const node = tree as { readonly case?: string; readonly value: object };
  return [...(node.case === kind ? [node.value] : []), ...Object.values(tree).flatMap((part) => nodesIn(part, kind))];
}
