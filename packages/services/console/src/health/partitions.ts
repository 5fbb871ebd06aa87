/** Checks the leaders and replicas of all topics. */
import { partitionName } from '@skarab/base';
import type { CheckResult } from '../api/health.ts';
import { buildCheckResult, unknownFinding } from '../core/health/findings.ts';
import { isOffline, isUnderReplicated, MIN_ISR, partitionFindings } from '../core/health/partition-rules.ts';
import { counted } from '../core/health/wording.ts';
import { ownerOf } from '../core/internal-topics.ts';
import { type Reading, Unknown } from '../core/reading.ts';
import type { ClusterView } from '../host/cluster-view.ts';
import { readEach } from '../host/console-error.ts';
import { readReassignments } from '../host/readings.ts';
import { allTopics } from '../host/survey.ts';

export async function checkPartitions(view: ClusterView): Promise<CheckResult> {
  const { admin } = view;
  const { described, undescribed } = await allTopics(view);
  const lacking = described.filter(({ partitions }) => partitions.some(isUnderReplicated));
  const queries = lacking.map(({ name }) => ({ type: 'TOPIC' as const, name, configs: [MIN_ISR] }));
  const [configs, moves] = await Promise.all([
    readEach(admin.describeConfigs(queries), ({ type, name }) => `${type} ${name}`),
    readReassignments(view),
  ]);

  const minIsrOf = (name: string): Reading<number> => {
    const found = configs(`TOPIC ${name}`);
    if (found instanceof Unknown) return found;
    return Number(found.configs.find((one) => one.name === MIN_ISR)?.value) || new Unknown('Kafka does not report it');
  };

  const moving = new Set(moves.keys().map((name) => name.slice(0, name.lastIndexOf('-'))));
  // The topics of applications come first, because their names tell the user who is affected.
  const findings = described
    .filter(
      ({ name, partitions }) => moving.has(name) || partitions.some((one) => isOffline(one) || isUnderReplicated(one)),
    )
    .sort((a, b) => Number(ownerOf(a) !== undefined) - Number(ownerOf(b) !== undefined))
    .flatMap(({ name, partitions }) =>
      partitionFindings({
        name,
        partitions,
        minIsr: () => minIsrOf(name),
        addedReplicas: (partition) => moves.get(partitionName({ topic: name, partition })),
      }),
    );
  for (const [name, why] of undescribed)
    findings.push(unknownFinding(why, 'state', 'topic', name, { to: 'topic', name }));

  const count = described.reduce((sum, { partitions }) => sum + partitions.length, 0);
  return buildCheckResult(counted(count, 'partition'), findings);
}
