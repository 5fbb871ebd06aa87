/**
 * Lists all scenarios in the order in which they run.
 */
import { hostScenarios } from './all-cores.ts';
import { clusterScenarios } from './cluster.ts';
import { clusterPartitions } from './cluster-partitions.ts';
import { consumeScenarios } from './consume.ts';
import { failoverScenarios } from './failover.ts';
import { fairnessScenarios } from './fairness.ts';
import { groupScenarios } from './groups.ts';
import { latencyScenarios } from './latency.ts';
import { lifecycleScenarios } from './lifecycle.ts';
import { produceScenarios } from './produce.ts';
import { rawScenarios } from './raw.ts';
import { saslScenarios } from './sasl.ts';
import type { Scenario } from './scenario.ts';
import { tlsScenarios } from './tls.ts';

export const scenarios: readonly Scenario[] = [
  ...produceScenarios,
  ...consumeScenarios,
  ...latencyScenarios,
  ...rawScenarios,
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
 * Returns the scenarios whose names match a pattern. Without patterns, it returns the scenarios of the quick or the
 * full run.
 *
 * @throws Error if a pattern matches no scenario.
 */
export function selectScenarios(
  all: readonly Scenario[],
  patterns: readonly string[] | undefined,
  isQuick: boolean,
): Scenario[] {
  if (patterns !== undefined) return selectByName(all, patterns);
  return all.filter(({ set }) => set === 'quick' || (set === 'full' && !isQuick));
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
