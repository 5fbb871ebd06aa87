/**
 * Lists all scenarios in the order in which they run.
 */
import { hostScenarios } from './all-cores.ts';
import { backfill } from './backfill.ts';
import { clusterScenarios } from './cluster.ts';
import { clusterPartitions } from './cluster-partitions.ts';
import { consumeScenarios } from './consume.ts';
import { failoverScenarios } from './failover.ts';
import { fairnessScenarios } from './fairness.ts';
import { fixedRateScenarios } from './fixed-rate.ts';
import { groupScenarios } from './groups.ts';
import { latencyScenarios } from './latency.ts';
import { lifecycleScenarios } from './lifecycle.ts';
import { produceScenarios } from './produce.ts';
import { rawScenarios } from './raw.ts';
import { saslScenarios } from './sasl.ts';
import type { Scenario } from './scenario.ts';
import { smallRequestScenarios } from './small-requests.ts';
import { tlsScenarios } from './tls.ts';

export const scenarios: readonly Scenario[] = [
  ...fixedRateScenarios,
  ...smallRequestScenarios,
  ...produceScenarios,
  ...consumeScenarios,
  ...latencyScenarios,
  ...rawScenarios,
  backfill,
  ...fairnessScenarios,
  ...tlsScenarios,
  ...saslScenarios,
  ...hostScenarios,
  ...lifecycleScenarios,
  ...clusterScenarios,
  ...groupScenarios,
  ...failoverScenarios,
  clusterPartitions,
];

/**
 * The scenarios of the default run, with the seconds that each may take. The first scenario on a kind of server also
 * pays for its start and warm-up.
 */
export const DEFAULT_SECONDS: ReadonlyMap<string, number> = new Map([
  ['production', 400],
  ['replication', 230],
  ['small-batches', 240],
  ['idle-partitions-0', 130],
  ['idle-partitions-1000', 140],
  ['idle-partitions-4000', 180],
  ['idle-partitions-10000', 270],
  ['produce-1k', 120],
  ['produce-100b-4c', 60],
  ['produce-100k-4c', 60],
  ['consume-1k', 75],
  ['raw-fetch-64k-16conn', 65],
  ['open-loop-20k', 90],
  ['backfill', 240],
  ['cold-start', 60],
]);

/**
 * Returns the scenarios of a kind of run, or those whose names match a pattern. The quick run leaves out the clusters,
 * because cold JVMs cannot sustain their rates.
 *
 * @throws Error if a pattern matches no scenario.
 */
export function selectScenarios(selection: 'default' | 'quick' | 'all' | readonly string[]): Scenario[] {
  if (selection === 'all') return scenarios.filter(({ set }) => set === 'full');
  if (selection === 'quick')
    return selectScenarios('default').filter((one) => one.kind !== 'load' || one.server === undefined);
  if (selection !== 'default') return selectByName(scenarios, selection);
  return [...DEFAULT_SECONDS.keys()].flatMap((name) => selectByName(scenarios, [name]));
}

/**
 * Returns the scenarios or cases whose names match a pattern, where `*` matches any characters.
 *
 * @throws Error if a pattern matches no name.
 */
export function selectByName<T extends { readonly name: string }>(all: readonly T[], patterns: readonly string[]): T[] {
  const expressions = patterns.map(
    (pattern) => new RegExp(`^${pattern.replaceAll(/[.+?^${}()|[\]\\]/g, '\\$&').replaceAll('*', '.*')}$`),
  );
  expressions.forEach((expression, index) => {
    if (!all.some(({ name }) => expression.test(name)))
      throw new Error(`no scenario matches '${patterns[index]}'; see --list`);
  });
  return all.filter(({ name }) => expressions.some((expression) => expression.test(name)));
}
