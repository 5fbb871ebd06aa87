/**
 * The assignors of consumer groups. Source: org.apache.kafka.coordinator.group.GroupCoordinatorConfig
 * (`group.consumer.assignors`).
 */
import type { Assignor } from './assignor.ts';
import { rangeAssignor } from './range-assignor.ts';
import { uniformAssignor } from './uniform-assignor.ts';

const uniform: Assignor = { name: 'uniform', assign: uniformAssignor };
const range: Assignor = { name: 'range', assign: rangeAssignor };

/** Assignors by the names and class names that the configuration accepts. */
const byConfiguredName: ReadonlyMap<string, Assignor> = new Map([
  ['uniform', uniform],
  ['range', range],
  ['org.apache.kafka.coordinator.group.assignor.UniformAssignor', uniform],
  ['org.apache.kafka.coordinator.group.assignor.RangeAssignor', range],
]);

/**
 * Returns the assignors that `group.consumer.assignors` lists, by name; the first is the default. Unknown names are
 * ignored.
 */
export function assignorsFrom(configured: readonly string[]): ReadonlyMap<string, Assignor> {
  const assignors = configured.flatMap((name) => byConfiguredName.get(name) ?? []);
  return new Map(assignors.map((assignor) => [assignor.name, assignor]));
}
