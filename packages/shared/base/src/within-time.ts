/**
 * Stops a synchronous computation that takes too long.
 *
 * For libraries that cannot pause: V8 interrupts the computation from outside. Its objects may be left in an invalid state and must not be reused.
 */
import type { Context, Script } from 'node:vm';

/** Created on first use, because few processes need their memory. */
let script: Script | undefined;
let context: Context | undefined;

/** Returns the result of `run`, or undefined if it takes longer than `maxMs`. Adds about a tenth of a millisecond to the call. */
export function withinTime<Result>(run: () => Result, maxMs: number): Result | undefined {
  const vm = process.getBuiltinModule('node:vm');
  script ??= new vm.Script('run()');
  context ??= vm.createContext({ run: null });
  context['run'] = run;
  try {
    return script.runInContext(context, { timeout: maxMs }) as Result;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ERR_SCRIPT_EXECUTION_TIMEOUT') return undefined;
    throw error;
  } finally {
    context['run'] = null;
  }
}
