/**
 * Identifies callers from the stack trace. The iterator protocol does not reveal the caller, but two mistakes can only be detected by knowing it: a stream that
 * reads ahead, and a loop that waits for its own end.
 */
import { StateError } from '@skarab/base';

/** How many calls and awaits may lie between a loop and its call of `close`. */
const MAX_DEPTH = 16;

/** The code of Node that turns an iterable into a stream. */
const STREAMS = /^node:internal\/(?:streams\/(?:from|pipeline)|webstreams\/)/;

type AnyFunction = (...args: never[]) => unknown;

/**
 * Returns the functions that have called `callee` or await its caller, nearest first. Each is identified by the file, line and column where it begins. The list
 * is empty in runtimes without V8's stack traces.
 */
export function callersOf(callee: AnyFunction, depth: number = MAX_DEPTH): string[] {
  const { prepareStackTrace, stackTraceLimit } = Error;
  try {
    Error.prepareStackTrace = (_, sites) =>
      sites.map((site) => `${site.getFileName()}:${site.getEnclosingLineNumber()}:${site.getEnclosingColumnNumber()}`);
    Error.stackTraceLimit = depth;
    const holder: { stack?: unknown } = {};
    Error.captureStackTrace(holder, callee);
    return Array.isArray(holder.stack) ? holder.stack : [];
  } catch {
    return [];
  } finally {
    // Unlike an assignment, this does not throw if `Error` is frozen.
    Reflect.set(Error, 'prepareStackTrace', prepareStackTrace);
    Reflect.set(Error, 'stackTraceLimit', stackTraceLimit);
  }
}

/** Like `callersOf`, but returns only the direct caller. Errors: StateError with `streamAdvice`, if that is given and the caller is a Node.js stream. */
export function readerOf(callee: AnyFunction, streamAdvice?: string): string[] {
  const callers = callersOf(callee, 1);
  if (streamAdvice === undefined || !STREAMS.test(callers[0] ?? '')) return callers;
  throw new StateError(
    `a stream reads ahead, so that records would count as done before they are handled: ${streamAdvice}`,
  );
}
