/**
 * The assignors of consumer groups. Source: org.apache.kafka.coordinator.group.GroupCoordinatorConfig
 * (`group.consumer.assignors`).
 */
import type { Assignor } from './assignor.ts';
import { rangeAssignor } from './range-assignor.ts';
import { uniformAssignor } from './uniform-assignor.ts';

const uniform: Assignor = { name: 'uniform', assign: uniformAssignor };
const range: Assignor = { name: 'range', assign: rangeAssignor };

/** Maps each name and class name that the configuration accepts to its assignor. */
const byConfiguredName: ReadonlyMap<string, Assignor> = new Map([
  ['uniform', uniform],
  ['range', range],
  ['org.apache.kafka.coordinator.group.assignor.UniformAssignor', uniform],
  ['org.apache.kafka.coordinator.group.assignor.RangeAssignor', range],
]);

/**
 * Returns a map from name to assignor for the entries of `group.consumer.assignors`. The first assignor is the default.
 * Unknown names are ignored.
 */
export function assignorsFrom(configured: readonly string[]): ReadonlyMap<string, Assignor> {
  const assignors = configured.flatMap((name) => byConfiguredName.get(name) ?? []);
  return new Map(assignors.map((assignor) => [assignor.name, assignor]));
}
