/**
 * Builds partition change records, based on which brokers the controller currently accepts as leaders. All deciders
 * that change partitions use it.
 *
 * Source: org.apache.kafka.controller.ReplicationControlManager (LeaderAcceptor, generateLeaderAndIsrUpdates).
 */
import { LOST_DIRECTORY } from '../directory-id.ts';
import type { MetadataImage } from '../image/metadata-image.ts';
import type { TopicIdPartition, TopicImage } from '../image/topics-image.ts';
import type { MetadataRecord } from '../record/metadata-record.ts';
import { NO_LEADER, type PartitionRegistration, replicaDirectory } from '../registration/partition-registration.ts';
import { without } from '../replicas.ts';
import type { ClusterControl } from './cluster-control.ts';
import type { ConfigurationControl } from './configuration-control.ts';
import type { ControllerState } from './controller-state.ts';
import { buildPartitionChange, type PartitionChangeContext, type PartitionTargets } from './partition-change.ts';

/** A broker whose state is changed by the records of the current decision. The image doesn't show the new state yet. */
interface BrokerTransition {
  /** Broker that leaves its ISRs and must not lead. */
  readonly leaving?: number;
  /** A broker that is becoming active, and can therefore be elected as a leader. */
  readonly joining?: number;
  /** A broker that is removed from its ISRs and ELRs, because it may have lost data. */
  readonly uncleanlyStopped?: number;
}

type ElectionSettings = Pick<PartitionChangeContext, 'metadataVersion' | 'elrEnabled' | 'minIsr'>;

/** Builds partition changes. */
export class Leadership {
  readonly #state: ControllerState;
  readonly #cluster: ClusterControl;
  readonly #configuration: ConfigurationControl;
  #known:
    | { readonly image: MetadataImage; readonly topic: TopicImage; readonly settings: ElectionSettings }
    | undefined;

  constructor(state: ControllerState, cluster: ClusterControl, configuration: ConfigurationControl) {
    this.#state = state;
    this.#cluster = cluster;
    this.#configuration = configuration;
  }

  /** Returns the record that changes a partition to the target state `targets`, or null if nothing changes. */
  change(
    topic: TopicImage,
    partitionId: number,
    targets: PartitionTargets,
    isActive: (brokerId: number) => boolean = (brokerId) => this.#cluster.isActive(brokerId),
  ): MetadataRecord | null {
    const partition = topic.partitions[partitionId]!;
    // If a replica of a leaderless partition moves to an online directory, it can be elected immediately.
    const { directory } = targets;

    const isBack = (id: number): boolean =>
      partition.leader === NO_LEADER &&
      directory?.brokerId === id &&
      this.#cluster.hasOnlineDirectory(id, directory.id);

    return buildPartitionChange(partition, targets, {
      topicId: topic.id,
      partitionId,
      ...this.#settings(topic),
      isAcceptableLeader: (id) => isActive(id) && (this.#isReplicaOnline(partition, id) || isBack(id)),
      defaultDirectory: (id) => this.#cluster.defaultDirectory(id),
    });
  }

  /**
   * Returns the record that elects one of the candidates on request, whatever it lacks, or null if none is available.
   * A replica that its broker has reported as lost is the last resort. Its election tells the broker to accept the
   * loss.
   */
  electUncleanly(topic: TopicImage, partitionId: number, candidates: readonly number[]): MetadataRecord | null {
    const partition = topic.partitions[partitionId]!;
    const active = candidates.filter((id) => this.#cluster.isActive(id));
    const brokerId = active.some((id) => this.#isReplicaOnline(partition, id))
      ? undefined
      : active.find((id) => replicaDirectory(partition, id) === LOST_DIRECTORY);
    const revived = brokerId !== undefined && { directory: { brokerId, id: this.#cluster.defaultDirectory(brokerId) } };
    return this.change(topic, partitionId, { election: 'unclean', ...revived }, (id) => active.includes(id));
  }

  /**
   * Returns the election settings of a topic, which all its partitions share. The result for the most recent topic is
   * cached.
   */
  #settings(topic: TopicImage): ElectionSettings {
    const { image } = this.#state;
    if (this.#known?.image === image && this.#known.topic === topic) return this.#known.settings;
    const settings = {
      metadataVersion: this.#state.metadataVersion,
      elrEnabled: this.#state.elrEnabled,
      minIsr: this.#configuration.effectiveMinIsr(topic.name),
    };
    this.#known = { image, topic, settings };
    return settings;
  }

  /** Returns the election type that a topic's configuration allows. */
  electionOf(topicName: string): 'online' | 'unclean' {
    return this.#configuration.isUncleanElectionEnabled(topicName) ? 'unclean' : 'online';
  }

  /**
   * Returns the partition change records that result from a broker's change of state. Only the given partitions are
   * considered.
   */
  shiftRecords(partitions: Iterable<TopicIdPartition>, transition: BrokerTransition): MetadataRecord[] {
    const { leaving, joining, uncleanlyStopped } = transition;
    const gone = [leaving, uncleanlyStopped].filter((id) => id !== undefined);
    const isActive = (id: number): boolean => !gone.includes(id) && (id === joining || this.#cluster.isActive(id));
    const records: MetadataRecord[] = [];
    for (const { topicId, partition: partitionId } of partitions) {
      const topic = this.#state.image.topics.byId.get(topicId)!;
      const targets: PartitionTargets = {
        isr: without(topic.partitions[partitionId]!.isr, gone),
        election: this.electionOf(topic.name),
        ...(uncleanlyStopped !== undefined && { uncleanShutdown: [uncleanlyStopped] }),
      };
      const record = this.change(topic, partitionId, targets, isActive);
      if (record !== null) records.push(record);
    }
    return records;
  }

  #isReplicaOnline(partition: PartitionRegistration, brokerId: number): boolean {
    const directory = replicaDirectory(partition, brokerId);
    return directory !== undefined && this.#cluster.hasOnlineDirectory(brokerId, directory);
  }
}
