/**
 * Runs a scenario that starts its own servers, on all systems alternately.
 */
import type { Run } from '../report/report.ts';
import type { LifecycleContext, LifecycleScenario } from '../scenarios/scenario.ts';
import type { SystemUnderTest } from '../systems/system.ts';
import { settle } from './settle.ts';

/**
 * Runs the scenario `lifecycleRounds` times on each system, after an unmeasured round if `hasWarmup` is set. A system
 * whose run fails is skipped from then on.
 */
export async function runLifecycle(
  scenario: LifecycleScenario,
  systems: readonly SystemUnderTest[],
  context: Omit<LifecycleContext, 'system'>,
  onRun: (run: Run) => void,
): Promise<void> {
  const { lifecycleRounds, pauseMs } = context.runSize;
  const failed = new Set<SystemUnderTest>();
  for (let round = scenario.hasWarmup ? 0 : 1; round <= lifecycleRounds; round++) {
    for (const system of systems) {
      if (failed.has(system)) continue;
      const run = await runOnce(scenario, system, round, context);
      if (run.error !== undefined) failed.add(system);
      if (round > 0 || run.error !== undefined) onRun(run);
      await settle(pauseMs);
    }
  }
}

async function runOnce(
  scenario: LifecycleScenario,
  system: SystemUnderTest,
  round: number,
  context: Omit<LifecycleContext, 'system'>,
): Promise<Run> {
  const identity = { scenario: scenario.name, system: system.name, warmth: 'once', round } as const;
  try {
    return { ...identity, measurement: await scenario.run({ ...context, system }) };
  } catch (error) {
    return { ...identity, measurement: {}, error: describeError(error) };
  }
}

/** Returns the error's message and those of its causes. */
function describeError(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return error.cause === undefined ? error.message : `${error.message}: ${describeError(error.cause)}`;
}
