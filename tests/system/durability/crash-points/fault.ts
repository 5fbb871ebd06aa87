/**
 * File-system calls and the faults that can happen at them.
 *
 * The processes of a node write a trace, with a line `number operation path` for each call. A line `fault …` follows
 * the call at which the fault happened.
 */

/** Calls that change something in a log directory. */
export type Operation = 'open' | 'write' | 'truncate' | 'sync' | 'rename' | 'unlink' | 'mkdir' | 'rmdir' | 'utimes';

/**
 * - `before`, `after`: the process is killed before or after the call
 * - `torn`: the process is killed after half of the bytes have been written
 * - `short`: half of the bytes are written, and the call returns their number
 * - `EIO`, `ENOSPC`: the call fails once without any effect
 */
export const FAULT_KINDS = ['before', 'after', 'torn', 'short', 'EIO', 'ENOSPC'] as const;
export type FaultKind = (typeof FAULT_KINDS)[number];

const NEED_SPACE = new Set<Operation>(['open', 'write', 'truncate', 'sync', 'rename', 'mkdir']);

/** True if the fault can happen at this kind of call. */
export function canHappen(fault: FaultKind, operation: Operation): boolean {
  if (fault === 'torn' || fault === 'short') return operation === 'write';
  return fault !== 'ENOSPC' || NEED_SPACE.has(operation);
}

/** True if the fault kills the process. */
export function isCrash(fault: FaultKind): boolean {
  return fault === 'before' || fault === 'after' || fault === 'torn';
}

/** Instructions for preload.ts, passed as JSON in an environment variable. */
export interface FaultOrder {
  /** Only calls for files below this directory are counted. */
  readonly directory: string;
  readonly trace: string;
  /** The fault happens at the first possible call from `number` on. If undefined, calls are only counted. */
  readonly fault?: { readonly kind: FaultKind; readonly number: number };
}

export const ORDER_VARIABLE = 'SKARAB_CRASH_POINT';

export interface CountedCall {
  readonly number: number;
  readonly operation: Operation;
  /** Relative to the directory. */
  readonly path: string;
}

export interface Trace {
  readonly calls: readonly CountedCall[];
  /** The call at which the fault happened. */
  readonly faultAt: CountedCall | undefined;
}

/** Parses a trace; ignores an incomplete last line. */
export function parseTrace(text: string): Trace {
  const calls: CountedCall[] = [];
  let faultAt: CountedCall | undefined;
  for (const line of text.split('\n').slice(0, -1)) {
    const [first, operation, ...path] = line.split(' ');
    if (first === 'fault') faultAt = calls.at(-1);
    else calls.push({ number: Number(first), operation: operation as Operation, path: path.join(' ') });
  }
  return { calls, faultAt };
}
