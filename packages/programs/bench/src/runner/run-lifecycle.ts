/**
 * Runs a scenario that starts its own servers, on all systems alternately.
 */
import { now } from '@skarab/load';
import { describeError, type Run } from '../report/report.ts';
import type { LifecycleContext, LifecycleScenario } from '../scenarios/scenario.ts';
import type { SystemUnderTest } from '../systems/system.ts';
import { alternate } from './rounds.ts';
import { settle } from './settle.ts';

/** A system whose run fails is skipped from then on. */
export async function runLifecycle(
  scenario: LifecycleScenario,
  systems: readonly SystemUnderTest[],
  context: Omit<LifecycleContext, 'system'>,
  deadlineMs: number,
  onRun: (run: Run) => void,
): Promise<void> {
  const failed = new Set<SystemUnderTest>();
  for (const { system, round } of alternate(systems, context.runSize.lifecycleRounds, deadlineMs, now)) {
    if (failed.has(system)) continue;
    const identity = { scenario: scenario.name, system: system.name, round };
    try {
      onRun({ ...identity, measurement: await scenario.run({ ...context, system }) });
    } catch (error) {
      failed.add(system);
      onRun({ ...identity, measurement: {}, error: describeError(error) });
    }
    await settle();
  }
}
