/**
 * Identifies callers from the stack trace. The iterator protocol does not reveal the caller, but two mistakes can only be detected by knowing it: a stream that
 * reads ahead, and a loop that waits for its own end.
 */
import { StateError } from '@skarab/base';

/** How many calls and awaits may lie between a loop and its call of `close`, or between a stream and the loop that feeds it. */
const MAX_DEPTH = 16;

/** Enough for a loop that reads through two generators. */
const GENERATOR_DEPTH = 5;

/** Matches the modules of Node.js that convert an iterable into a stream. */
const STREAMS = /^node:internal\/(?:streams\/(?:from|pipeline|readable)|webstreams\/)/;

/** The functions in that code that fill a stream. Its others call the application with items, or with a whole source, and read nothing ahead. */
const FILLERS = /^(?:next|pumpTo|read$|pullAlgorithm)|CallPullIfNeeded$/;

/** The code of Node that only passes a call on. The event loop may lie between a function and those that await it. */
const PASSAGES = /^node:internal\/(?:process\/|timers|webstreams\/util)/;

type AnyFunction = (...args: never[]) => unknown;

interface Caller {
  /** Empty for the built-in functions of JavaScript. */
  readonly file: string;
  readonly name: string;
  /** Where the function begins. */
  readonly place: string;
}

/**
 * Returns the functions that have called `callee` or await its caller, nearest first. Each is identified by the file, line and column where it begins. The list
 * is empty in runtimes without V8's stack traces.
 */
export function callersOf(callee: AnyFunction): string[] {
  return stackOf(callee, MAX_DEPTH).map(({ place }) => place);
}

/**
 * Returns the function that has called `callee`, as of `callersOf`; if that is a generator, also the functions that read it.
 * Errors: StateError with `streamAdvice` if there is one, and a stream or `Array.fromAsync` reads, also through generators.
 */
export function readerOf(callee: AnyFunction, streamAdvice?: string): string[] {
  // The adapter for kafkajs begins a loop for each batch, so that a long trace would cost it time.
  const stack = stackOf(callee, streamAdvice === undefined ? GENERATOR_DEPTH : MAX_DEPTH);
  const collector = streamAdvice === undefined ? undefined : collectorIn(stack);
  if (collector !== undefined)
    throw new StateError(
      `${collector} reads ahead, so that records would count as done before they are handled: ${streamAdvice}`,
    );
  let last = 0;
  while (stack[last + 1]?.file === '' && stack[last + 1]!.name === 'next') last += 2;
  return stack.filter(({ file }, i) => i <= last && file !== '').map(({ place }) => place);
}

/** Names what takes items without handling them; undefined if nothing does. */
function collectorIn(stack: readonly Caller[]): string | undefined {
  for (const [depth, { file, name }] of stack.entries()) {
    if (file === '' && name === 'fromAsync') return 'Array.fromAsync';
    if (!file.startsWith('node:') || PASSAGES.test(file)) continue;
    return STREAMS.test(file) && (depth === 0 || FILLERS.test(name)) ? 'a stream' : undefined;
  }
  return undefined;
}

function stackOf(callee: AnyFunction, depth: number): Caller[] {
  const { prepareStackTrace, stackTraceLimit } = Error;
  try {
    Error.prepareStackTrace = (_, sites) =>
      sites.map((site): Caller => {
        const file = site.getFileName() ?? '';
        const place = `${file}:${site.getEnclosingLineNumber()}:${site.getEnclosingColumnNumber()}`;
        return { file, name: site.getFunctionName()?.split('.').at(-1) ?? '', place };
      });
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
