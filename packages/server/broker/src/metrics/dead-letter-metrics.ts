/** The dead letter queues of share groups. Kafka's names: kafka.server:type=ShareGroupMetrics. */
import type { CollectedSeries, MetricName, MetricsRegistry } from '@skarab/telemetry';
import type { DeadLetterCounts, DeadLetterQueues } from '../share/dead-letters/dead-letter-queues.ts';
import { meterName } from './kafka-names.ts';

const BEAN = 'server_sharegroupmetrics';

export function addDeadLetterMetrics(metrics: MetricsRegistry, queues: DeadLetterQueues): void {
  const counter = (name: MetricName, help: string, field: keyof DeadLetterCounts): void =>
    metrics.collected(name, help, 'counter', ['group'], () =>
      queues.counts.entries().map(([group, counts]): CollectedSeries => [{ group }, counts[field]]),
    );

  counter(
    [`kafka_${BEAN}_deadletterqueuerecordcount_total`, `kafka_${BEAN}_deadletterqueuerecordcount_count`],
    'Records appended to the dead letter queue of a share group (DeadLetterQueueRecordCount).',
    'appendedRecords',
  );
  counter(
    meterName(BEAN, 'deadletterqueuetotalproducerequests'),
    'Attempts to append a batch to a dead letter queue (DeadLetterQueueTotalProduceRequestsPerSec).',
    'requests',
  );
  counter(
    meterName(BEAN, 'deadletterqueuefailedproducerequests'),
    'Failed attempts to append a batch to a dead letter queue (DeadLetterQueueFailedProduceRequestsPerSec).',
    'failedRequests',
  );
  counter(
    'skarab_dead_letters_lost_total',
    'Records that a share group has archived without their dead letters.',
    'lostRecords',
  );
  counter(
    'skarab_dead_letters_uncopied_total',
    'Dead letters without key and value, although their share group asks for copies.',
    'uncopiedRecords',
  );

  metrics.collected(
    'skarab_dead_letters_pending',
    'Records of a share group that are waiting for its dead letter queue.',
    'gauge',
    ['group'],
    () => {
      const pending = new Map(queues.counts.keys().map((group) => [group, 0]));
      for (const { groupId, pendingRecords } of queues.busyWriters)
        pending.set(groupId, (pending.get(groupId) ?? 0) + pendingRecords);
      return pending.entries().map(([group, count]): CollectedSeries => [{ group }, count]);
    },
  );
}
