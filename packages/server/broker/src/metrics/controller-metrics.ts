/**
 * Metrics of the controller role. Kafka's names: kafka.controller:type=KafkaController, ControllerStats,
 * ControllerEventManager.
 * Source: ControllerMetadataMetrics, QuorumControllerMetrics.
 */
import type { Clock } from '@skarab/base';
import { type MetadataDelta, type MetadataImage, type MetadataPublisher, partitionsOnOneHost } from '@skarab/metadata';
import type { MetricsRegistry, Summary } from '@skarab/telemetry';
import { eventLoopWait } from '../dispatch/request-metrics.ts';
import { meterName } from './kafka-names.ts';

interface ControllerMetricsDependencies {
  readonly nodeId: number;
  readonly image: () => MetadataImage;
  /** -1 if there is no leader. */
  readonly leaderId: () => number;
  readonly clock: Clock;
}

const NO_LEADER = -1;

interface PartitionCounts {
  readonly all: number;
  readonly offline: number;
  readonly imbalanced: number;
  readonly onOneHost: number;
}

export class ControllerMetrics implements MetadataPublisher {
  readonly name = 'controller-metrics';
  readonly #events: Summary;
  #uncleanElections = 0;

  constructor(metrics: MetricsRegistry, { nodeId, image, leaderId, clock }: ControllerMetricsDependencies) {
    const gauge = (name: string, help: string, read: () => number): void =>
      metrics.gauge(`kafka_controller_kafkacontroller_${name}`, help, read);
    const brokers = (isFenced: boolean): number =>
      [...image().cluster.brokers.values()].filter(({ fenced }) => fenced === isFenced).length;
    const partitions = countedOnce(image);
    gauge('activecontrollercount', '1 on the active controller, 0 elsewhere (ActiveControllerCount).', () =>
      leaderId() === nodeId ? 1 : 0,
    );
    gauge('activebrokercount', 'Unfenced brokers (ActiveBrokerCount).', () => brokers(false));
    gauge('fencedbrokercount', 'Fenced brokers (FencedBrokerCount).', () => brokers(true));
    gauge('globaltopiccount', 'Topics in the cluster (GlobalTopicCount).', () => image().topics.byName.size);
    gauge('globalpartitioncount', 'Partitions in the cluster (GlobalPartitionCount).', () => partitions().all);
    gauge(
      'offlinepartitionscount',
      'Partitions without a leader (OfflinePartitionsCount).',
      () => partitions().offline,
    );
    gauge(
      'preferredreplicaimbalancecount',
      'Partitions that are not led by their preferred replica (PreferredReplicaImbalanceCount).',
      () => partitions().imbalanced,
    );
    metrics.gauge(
      'skarab_partitions_on_one_host',
      'Partitions with several replicas on the nodes of one host (`--nodes`).',
      () => partitions().onOneHost,
    );

    gauge(
      'lastappliedrecordoffset',
      'Offset of the last applied metadata record (LastAppliedRecordOffset).',
      () => image().provenance.lastContainedOffset,
    );
    gauge(
      'lastappliedrecordlagms',
      'Time since the last applied metadata record was written (LastAppliedRecordLagMs).',
      () => clock.nowMs() - image().provenance.lastContainedLogTimeMs,
    );
    gauge(
      'metadataerrorcount',
      'Errors while applying metadata; always 0, because such an error stops the node (MetadataErrorCount).',
      () => 0,
    );

    metrics.collected(
      meterName('controller_controllerstats', 'uncleanleaderelections'),
      'Elections of leaders that may lack committed records, since this node started (UncleanLeaderElectionsPerSec).',
      'counter',
      [],
      () => [[{}, this.#uncleanElections]],
    );
    metrics.summary(
      'kafka_controller_controllereventmanager_eventqueuetimems',
      'Time for which controller operations wait for the event loop, in milliseconds (EventQueueTimeMs).',
      {},
      eventLoopWait(metrics),
    );
    this.#events = metrics.summary(
      'kafka_controller_controllereventmanager_eventqueueprocessingtimems',
      'Time for which controller operations block the event loop, in milliseconds (EventQueueProcessingTimeMs).',
    );
  }

  /** Called with the duration of each operation. */
  onEvent(elapsedMs: number): void {
    this.#events.observe(elapsedMs);
  }

  onMetadataUpdate(delta: MetadataDelta): void {
    for (const { uncleanElections } of delta.topics?.changedTopics.values() ?? [])
      this.#uncleanElections += uncleanElections;
  }
}

/**
 * Returns a function that counts the partitions of the current metadata image. The counts are cached until the image
 * changes.
 */
function countedOnce(image: () => MetadataImage): () => PartitionCounts {
  let counted: MetadataImage | undefined;
  let counts: PartitionCounts = { all: 0, offline: 0, imbalanced: 0, onOneHost: 0 };
  return () => {
    const current = image();
    if (current !== counted) counts = countPartitions(current);
    counted = current;
    return counts;
  };
}

function countPartitions(image: MetadataImage): PartitionCounts {
  let all = 0;
  let offline = 0;
  let imbalanced = 0;
  for (const topic of image.topics.byName.values()) {
    for (const { leader, replicas } of topic.partitions) {
      all++;
      if (leader === NO_LEADER) offline++;
      if (leader !== replicas[0]) imbalanced++;
    }
  }
  return { all, offline, imbalanced, onOneHost: partitionsOnOneHost(image).length };
}
