/**
 * Reports gaps, which are source offsets that are no longer available. Each gap is logged, counted in the metrics, and
 * written to the gaps topic in the target cluster.
 */
import { getOrInsert } from '@skarab/base';
import { type ConnectorContext, PermanentError } from '@skarab/connector';
import { internalTopic } from '../clients.ts';
import { encodeJson } from '../core/formats.ts';
import { describeGap, type Gap } from '../core/gap.ts';
import { createReplicationPolicy } from '../core/selection.ts';
import type { sourceSettings } from '../core/settings.ts';
import { InternalTopicWriter } from './internal-topic-writer.ts';

type Context = ConnectorContext<typeof sourceSettings>;

const CONFIGS = {
  'cleanup.policy': 'delete',
  'retention.ms': -1,
  'retention.bytes': 2 ** 26,
  'segment.bytes': 2 ** 24,
};

export class GapReporter {
  readonly #context: Context;
  readonly #topic: InternalTopicWriter;
  readonly #counts = new Map<string, { readonly labels: Record<string, string>; gaps: number; offsets: number }>();

  constructor(context: Context) {
    const { settings, metrics } = context;
    const name = createReplicationPolicy(settings).gapsTopic(settings['source.cluster.alias']);
    const topic = internalTopic(name, settings['offset-syncs.topic.replication.factor'], CONFIGS);
    this.#context = context;
    this.#topic = new InternalTopicWriter(context, 'target', topic);
    const read = (field: 'gaps' | 'offsets') => () =>
      [...this.#counts.values()].map((count) => [count.labels, count[field]] as const);
    metrics.counter(
      'kafka_connect_mirror_source_connector_gaps_total',
      'Offset ranges that were no longer available in the source',
      read('gaps'),
    );
    metrics.counter(
      'kafka_connect_mirror_source_connector_gap_offsets_total',
      'Offsets that were no longer available in the source',
      read('offsets'),
    );
  }

  /**
   * Reports one gap.
   *
   * @throws PermanentError after the gap is reported, if `gap.policy=fail`.
   */
  async report(gap: Gap): Promise<void> {
    const { settings, logger, clock } = this.#context;
    const { topic, partition, reason, firstOffset, lastOffset } = gap;
    const labels = { topic, partition: String(partition), reason };
    const count = getOrInsert(this.#counts, JSON.stringify(labels), () => ({ labels, gaps: 0, offsets: 0 }));
    count.gaps++;
    if (lastOffset !== null) count.offsets += lastOffset - firstOffset + 1;
    logger.error({ ...gap }, describeGap(gap));
    const cluster = settings['source.cluster.alias'];
    const key = encodeJson({ cluster, topic, partition });
    await this.#topic.write([{ key, value: encodeJson({ cluster, ...gap, timestamp: clock.nowMs() }) }]);
    if (settings['gap.policy'] === 'fail')
      throw new PermanentError(`${describeGap(gap)}. To go on without them, set gap.policy=continue.`);
  }

  close(): Promise<void> {
    return this.#topic.close();
  }
}
