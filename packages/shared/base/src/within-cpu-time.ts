/**
 * Stops a synchronous computation that takes too long.
 *
 * Use it for libraries that cannot pause. V8 interrupts the computation from outside, so the computation's objects may
 * be left in an invalid state and must not be reused.
 */
import type { Context, Script } from 'node:vm';

/**
 * A timeout counts only if the computation had the CPU for at least this fraction of the timeout. The fraction is below
 * 1, because even an idle machine does not give a computation the CPU all the time.
 */
const MIN_CPU_SHARE = 0.8;

/** These objects are created on first use, because they take memory and few processes need them. */
let script: Script | undefined;
let context: Context | undefined;

/**
 * Returns the result of `run`, or undefined if it needs more than `maxMs` of CPU time. `run` must have no side effects,
 * because it starts again if it was interrupted while the process waited for a CPU. Adds about 0.1 ms to the call.
 */
export function withinCpuTime<Result>(run: () => Result, maxMs: number): Result | undefined {
  for (let timeoutMs = maxMs; ; timeoutMs *= 2) {
    const startMs = cpuTimeMs();
    const result = withinWallTime(run, timeoutMs);
    if (result !== undefined) return result.value;
    if (cpuTimeMs() - startMs >= MIN_CPU_SHARE * maxMs) return undefined;
  }
}

/**
 * Returns the CPU time of this thread. Node before 22.19 reports only the CPU time of the whole process, which is used
 * instead.
 */
function cpuTimeMs(): number {
  const { user, system } = process.threadCpuUsage?.() ?? process.cpuUsage();
  return (user + system) / 1000;
}

function withinWallTime<Result>(run: () => Result, timeoutMs: number): { readonly value: Result } | undefined {
  const vm = process.getBuiltinModule('node:vm');
  script ??= new vm.Script('run()');
  context ??= vm.createContext({ run: null });
  context['run'] = run;
  try {
    return { value: script.runInContext(context, { timeout: timeoutMs }) as Result };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ERR_SCRIPT_EXECUTION_TIMEOUT') return undefined;
    throw error;
  } finally {
    context['run'] = null;
  }
}
