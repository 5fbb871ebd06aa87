/** Requests, records and bytes of each topic and of all topics. Kafka's names: kafka.server:type=BrokerTopicMetrics. */
import type { CollectedSeries, MetricsRegistry } from '@skarab/telemetry';
import type { ReplicaSet } from '../replica/replica-set.ts';
import type { TrafficCount } from '../replica/traffic.ts';
import { meterName } from './kafka-names.ts';

/** Adds the per-topic and total metrics. A deleted topic's series disappear, but its counts remain in the totals. */
export function addTopicMetrics(metrics: MetricsRegistry, replicas: ReplicaSet): void {
  const counted = (name: string, help: string, field: TrafficCount): void => {
    function* series(): Generator<CollectedSeries> {
      let total = replicas.removedTraffic[field];
      for (const topic of replicas.topics()) {
        let count = 0;
        for (const partition of replicas.ofTopic(topic)) count += partition.traffic[field];
        total += count;
        yield [{ topic }, count];
      }
      yield [{}, total];
    }
    metrics.collected(meterName('server_brokertopicmetrics', name), help, 'counter', ['topic'], series);
  };

  counted('messagesin', 'Records appended, in total and by topic (MessagesInPerSec).', 'messagesIn');
  counted('bytesin', 'Bytes appended, in total and by topic (BytesInPerSec).', 'bytesIn');
  counted('bytesout', 'Bytes fetched, in total and by topic (BytesOutPerSec).', 'bytesOut');
  counted(
    'totalproducerequests',
    'Partitions in produce requests, in total and by topic (TotalProduceRequestsPerSec).',
    'produceRequests',
  );
  counted(
    'failedproducerequests',
    'Rejected batches, except those that are too large or corrupt or came to the wrong broker (FailedProduceRequestsPerSec).',
    'failedProduceRequests',
  );
  counted(
    'totalfetchrequests',
    'Partitions read for fetch requests, in total and by topic (TotalFetchRequestsPerSec). Idle partitions of a session are not read.',
    'fetchRequests',
  );
  counted(
    'failedfetchrequests',
    'Unexpected failures to read a partition (FailedFetchRequestsPerSec).',
    'failedFetchRequests',
  );
}
