/**
 * The number of groups by state, and the lag of consumers. Kafka's names:
 * kafka.coordinator.group:type=GroupMetadataManager.
 *
 * JVM Kafka does not report the lag, so dashboards get it from separate exporters. The lag metrics here have the names
 * of those exporters: `kafka_consumergroup_lag` comes from the Kafka exporter, and `kafka_consumergroup_group_lag` from
 * the Kafka lag exporter. Only the coordinator of a group reports its lag, so each group appears once.
 */
import type { Clock } from '@skarab/base';
import type { GroupCoordinator } from '@skarab/coordinator';
import type { CollectedSeries, MetricName, MetricsRegistry } from '@skarab/telemetry';
import type { EndOffsets } from '../share/end-offsets.ts';
import { ConsumerLag, type GroupPosition } from './consumer-lag.ts';
import { counted } from './counted-series.ts';

interface GroupMetricsDependencies {
  readonly groups: Pick<GroupCoordinator, 'groups' | 'committedOffsets'>;
  readonly endOffsets: Pick<EndOffsets, 'of'>;
  readonly clock: Clock;
}

const PREFIX = 'kafka_coordinator_group_groupmetadatamanager_num';
/** The prefix of the names that replace those with `PREFIX` (KIP-1301). */
const NEW_PREFIX = 'kafka_server_group_coordinator_metrics_';
/** States of classic groups, as ListGroups names them. */
const CLASSIC_STATES = ['PreparingRebalance', 'CompletingRebalance', 'Stable', 'Dead', 'Empty'];

export function addGroupMetrics(
  metrics: MetricsRegistry,
  { groups, endOffsets, clock }: GroupMetricsDependencies,
): void {
  addStates(metrics, groups);
  const consumerLag = new ConsumerLag({
    committedOffsets: () => groups.committedOffsets(),
    endOffset: (at) => endOffsets.of(at),
    clock,
  });
  metrics.beforeScrape(() => consumerLag.refresh());

  const byPartition = (name: MetricName, help: string, read: (position: GroupPosition) => number): void => {
    function* series(): Generator<CollectedSeries> {
      for (const position of consumerLag.positions()) {
        const { groupId, topic, partition } = position;
        yield [{ consumergroup: groupId, group: groupId, topic, partition: String(partition) }, read(position)];
      }
    }
    metrics.collected(name, help, 'gauge', ['consumergroup', 'group', 'topic', 'partition'], series);
  };

  byPartition(
    ['kafka_consumergroup_current_offset', 'kafka_consumergroup_group_offset'],
    'Committed offset of a group.',
    ({ offset }) => offset,
  );
  byPartition(
    ['kafka_consumergroup_lag', 'kafka_consumergroup_group_lag'],
    'Records after the committed offset of a group.',
    ({ lag }) => lag,
  );
  byPartition(
    ['kafka_consumergroup_lag_seconds', 'kafka_consumergroup_group_lag_seconds'],
    'Time since the first record after the committed offset was appended; estimated from the offsets at earlier scrapes.',
    ({ lagSeconds }) => lagSeconds,
  );

  const largest = (name: string, help: string, read: (position: GroupPosition) => number): void =>
    metrics.collected(name, help, 'gauge', ['group'], () => largestByGroup(consumerLag.positions(), read));
  largest('kafka_consumergroup_group_max_lag', 'Largest lag of a group in a partition, in records.', ({ lag }) => lag);
  largest(
    'kafka_consumergroup_group_max_lag_seconds',
    'Largest lag of a group in a partition, in time.',
    ({ lagSeconds }) => lagSeconds,
  );
}

function addStates(metrics: MetricsRegistry, coordinator: GroupMetricsDependencies['groups']): void {
  const count = (matches: (group: { readonly type: string; readonly stateName: string }) => boolean): number => {
    let matching = 0;
    for (const group of coordinator.groups()) if (matches(group)) matching++;
    return matching;
  };

  metrics.gauge(`${PREFIX}groups`, 'Classic groups that this broker coordinates (NumGroups).', () =>
    count(({ type }) => type === 'classic'),
  );

  for (const state of CLASSIC_STATES) {
    const name = `NumGroups${state}`;
    metrics.gauge(`${PREFIX}groups${state.toLowerCase()}`, `Classic groups in state ${state} (${name}).`, () =>
      count(({ type, stateName }) => type === 'classic' && stateName === state),
    );
  }

  metrics.gauge(
    [`${PREFIX}offsets`, `${NEW_PREFIX}offset_count`],
    'Committed offsets of the groups that this broker coordinates (NumOffsets, offset-count).',
    () => {
      let offsets = 0;
      for (const _ of coordinator.committedOffsets()) offsets++;
      return offsets;
    },
  );

  metrics.collected(
    `${NEW_PREFIX}classic_group_count`,
    'Classic groups by state (classic-group-count).',
    'gauge',
    ['state'],
    () =>
      CLASSIC_STATES.map((state) => [
        { state },
        count(({ type, stateName }) => type === 'classic' && stateName === state),
      ]),
  );
  metrics.collected(
    'skarab_groups',
    'Groups of every type that this broker coordinates, by state.',
    'gauge',
    ['type', 'state'],
    () => counted(coordinator.groups(), ({ type, stateName }) => ({ type, state: stateName })),
  );
}

function* largestByGroup(
  positions: Iterable<GroupPosition>,
  read: (position: GroupPosition) => number,
): Generator<CollectedSeries> {
  const largest = new Map<string, number>();
  for (const position of positions) {
    const value = read(position);
    if (value >= (largest.get(position.groupId) ?? 0)) largest.set(position.groupId, value);
  }
  for (const [group, value] of largest) yield [{ group }, value];
}
