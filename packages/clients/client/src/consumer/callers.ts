/**
 * Identifies the callers of a function from the stack trace, because the iterator protocol does not reveal them. The
 * consumer needs the callers to detect two mistakes:
 *
 * - A Node.js stream reads records before the earlier ones have been processed.
 * - A loop awaits `close`, while `close` waits for the same loop.
 */
import { StateError } from '@skarab/base';

/**
 * The maximum number of stack frames to search, including async frames. The search looks for the loop that has called
 * `close`, or for a stream that reads from the consumer.
 */
const MAX_DEPTH = 16;

/** The number of stack frames needed to find a loop that reads the consumer through two nested generators. */
const GENERATOR_DEPTH = 5;

/** Matches the modules of Node.js that convert an iterable into a stream. */
const STREAMS = /^node:internal\/(?:streams\/(?:from|pipeline|readable)|webstreams\/)/;

/**
 * Matches the functions in Node's stream modules that fill a stream's buffer. The other functions in those modules only
 * pass items or a whole source to the application, and do not read ahead.
 */
const FILLERS = /^(?:next|pumpTo|read$|pullAlgorithm)|CallPullIfNeeded$/;

/**
 * Matches the stack frames of Node.js internals that only forward a call, such as the event loop. They can appear
 * between a function and the functions that await it.
 */
const PASSAGES = /^node:internal\/(?:process\/|timers|webstreams\/util)/;

type AnyFunction = (...args: never[]) => unknown;

interface Caller {
  /** The source file of the function. It is empty for the built-in functions of JavaScript. */
  readonly file: string;
  readonly name: string;
  /** The file, line and column where the function begins. */
  readonly place: string;
}

/**
 * Returns the call stack above `callee`, nearest function first. It includes async callers, which await a function on
 * the stack. Each function is identified by the file, line and column where it begins. The list is empty in runtimes
 * without V8's stack traces.
 */
export function callersOf(callee: AnyFunction): string[] {
  return stackOf(callee, MAX_DEPTH).map(({ place }) => place);
}

/**
 * Returns the function that has called `callee`, in the format of `callersOf`. If the caller is a generator, the result
 * also has the functions that read from the generator.
 *
 * If `streamAdvice` is set, it also checks that the caller is not a stream or `Array.fromAsync`, either directly or
 * through generators.
 *
 * @throws StateError with the message `streamAdvice`, if the check fails.
 */
export function readerOf(callee: AnyFunction, streamAdvice?: string): string[] {
  // Capture only a short trace if possible: the kafkajs adapter begins a loop for each batch, and long traces would
  // slow it down.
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

/**
 * Returns the name of the caller that collects items without processing them, such as a stream. Returns undefined if
 * there is none.
 */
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
    // Use `Reflect.set`, because unlike an assignment, it does not throw if `Error` is frozen.
    Reflect.set(Error, 'prepareStackTrace', prepareStackTrace);
    Reflect.set(Error, 'stackTraceLimit', stackTraceLimit);
  }
}
