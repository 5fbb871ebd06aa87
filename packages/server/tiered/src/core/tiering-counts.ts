/**
 * The counters of tiered storage, in total and by topic.
 * Source: org.apache.kafka.storage.log.metrics.BrokerTopicMetrics.
 */
import { getOrInsert } from '@skarab/base';

const noCounts = () => ({
  copyRequests: 0,
  copyErrors: 0,
  copyBytes: 0,
  copyThrottleMs: 0,
  fetchRequests: 0,
  fetchErrors: 0,
  fetchBytes: 0,
  fetchMs: 0,
  fetchThrottleMs: 0,
  deleteRequests: 0,
  deleteErrors: 0,
  /**
   * How often a follower has started its log from remote storage. JVM Kafka calls this "building the remote log
   * auxiliary state".
   */
  restoreRequests: 0,
  restoreErrors: 0,
});

export type Counts = ReturnType<typeof noCounts>;

export class TieringCounts {
  readonly total = noCounts();
  readonly byTopic = new Map<string, Counts>();

  add(topic: string, name: keyof Counts, amount = 1): void {
    this.total[name] += amount;
    getOrInsert(this.byTopic, topic, noCounts)[name] += amount;
  }
}
