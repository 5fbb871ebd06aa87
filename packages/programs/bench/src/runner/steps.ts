/**
 * Orders the work of a benchmark. Usually a step is one scenario, in which all systems alternate. In a series, one
 * system runs all scenarios before the next system begins.
 */
import type { Scenario } from '../scenarios/scenario.ts';

export interface Step<System> {
  readonly scenario: Scenario;
  readonly systems: readonly System[];
  /** True for a system's last step in a series, after which its server must stop. */
  readonly endsSeries: boolean;
}

export function planSteps<System>(selected: readonly Scenario[], systems: readonly System[]): Step<System>[] {
  return [...Map.groupBy(selected, ({ series, name }) => series ?? name).values()].flatMap((group): Step<System>[] => {
    if (group[0]!.series === undefined) return [{ scenario: group[0]!, systems, endsSeries: false }];
    return systems.flatMap((system) =>
      group.map((scenario) => ({ scenario, systems: [system], endsSeries: scenario === group.at(-1) })),
    );
  });
}
