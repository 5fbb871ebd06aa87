/**
 * Builds the record that changes a partition's leader, ISR, eligible replicas, assignment and directories.
 *
 * The new leader must have every acknowledged record. Suppose that the replicas are [1, 2, 3], `min.insync.replicas` is
 * 2, and the ISR shrinks from [1, 2] to [1]. The high watermark stops, so replica 2 still has all that was
 * acknowledged, and it becomes an eligible leader replica (ELR). If broker 1 then fails, replica 2 is elected. Replica
 * 3, which left the ISR earlier, is elected only by an unclean election.
 *
 * The caller specifies the target state. The steps are then the same as in Kafka:
 * 1. Complete a reassignment that has finished.
 * 2. Update the eligible replicas, and elect a leader if necessary.
 * 3. Determine whether the leader epoch changes.
 *
 * Source: org.apache.kafka.controller.PartitionChangeBuilder; KIP-455, KIP-704, KIP-858, KIP-966.
 */
import type { Uuid } from '@skarab/base';
import { newPartitionChangeRecord, type PartitionChangeRecord } from '@skarab/protocol';
import {
  isDirectoryAssignmentSupported,
  isIsrShrinkWithoutEpochBump,
  partitionRecordVersion,
} from '../feature/metadata-version.ts';
import type { MetadataRecord } from '../record/metadata-record.ts';
import {
  LeaderRecoveryState,
  NO_LEADER,
  NO_LEADER_CHANGE,
  type PartitionRegistration,
  replicaDirectory,
} from '../registration/partition-registration.ts';
import { containsAll, sameReplicas, without } from '../replicas.ts';
import { tryCompleteReassignment } from './reassignment.ts';

/**
 * The kind of a leader election:
 * - `preferred` elects the first replica if it is in the ISR.
 * - `online` elects any replica in the ISR.
 * - `unclean` elects any active replica if no in-sync replica can lead.
 */
type Election = 'preferred' | 'online' | 'unclean';

/** The target state of a partition. Each list that is omitted keeps its current value. */
export interface PartitionTargets {
  readonly isr?: readonly number[];
  readonly replicas?: readonly number[];
  readonly removing?: readonly number[];
  readonly adding?: readonly number[];
  readonly leaderRecoveryState?: LeaderRecoveryState;
  /** Replicas that may have lost data and are excluded from the ISR and ELR. */
  readonly uncleanShutdown?: readonly number[];
  /** The new directory of one replica. */
  readonly directory?: { readonly brokerId: number; readonly id: Uuid };
  /** Increments the leader epoch even if the leader stays. */
  readonly startsEpoch?: boolean;
  /** Default `online`. */
  readonly election?: Election;
}

export interface PartitionChangeContext {
  readonly topicId: Uuid;
  readonly partitionId: number;
  readonly metadataVersion: number;
  readonly elrEnabled: boolean;
  /** The topic's min.insync.replicas, capped at its replication factor. */
  readonly minIsr: number;
  readonly isAcceptableLeader: (brokerId: number) => boolean;
  /** Returns the directory of a new replica. */
  readonly defaultDirectory: (brokerId: number) => Uuid;
}

/** Returns the record that changes `partition` to the target state `targets`, or null if nothing changes. */
export function buildPartitionChange(
  partition: PartitionRegistration,
  targets: PartitionTargets,
  context: PartitionChangeContext,
): MetadataRecord | null {
  const data = new PartitionChange(partition, targets, context).build();
  if (isNoOp(data)) return null;
  return { type: 'PartitionChangeRecord', version: partitionRecordVersion(context.metadataVersion), data };
}

function isNoOp(record: PartitionChangeRecord): boolean {
  return (
    record.isr === null &&
    record.eligibleLeaderReplicas === null &&
    record.lastKnownElr === null &&
    record.leader === NO_LEADER_CHANGE &&
    record.replicas === null &&
    record.removingReplicas === null &&
    record.addingReplicas === null &&
    record.leaderRecoveryState === LeaderRecoveryState.NO_CHANGE &&
    record.directories === null
  );
}

interface ElectionResult {
  readonly leader: number;
  readonly unclean: boolean;
}

class PartitionChange {
  readonly #partition: PartitionRegistration;
  readonly #targets: PartitionTargets;
  readonly #context: PartitionChangeContext;
  readonly #record: PartitionChangeRecord;
  #isr: readonly number[];
  #replicas: readonly number[];
  #removing: readonly number[];
  #adding: readonly number[];
  #elr: readonly number[];

  constructor(partition: PartitionRegistration, targets: PartitionTargets, context: PartitionChangeContext) {
    this.#partition = partition;
    this.#targets = targets;
    this.#context = context;
    this.#record = newPartitionChangeRecord({ topicId: context.topicId, partitionId: context.partitionId });
    this.#isr = targets.isr ?? partition.isr;
    this.#replicas = targets.replicas ?? partition.replicas;
    this.#removing = targets.removing ?? partition.removingReplicas;
    this.#adding = targets.adding ?? partition.addingReplicas;
    this.#elr = partition.elr;
  }

  build(): PartitionChangeRecord {
    this.#completeReassignment();
    if (this.#context.elrEnabled) this.#populateElr();
    if (this.#targets.startsEpoch === true) this.#record.leader = this.#partition.leader;
    this.#elect();
    this.#bumpEpochWhenReplicasLeave();
    this.#recordElr();
    this.#recordIsr();
    this.#bumpEpochWhenIsrShrinks();
    if (this.#context.elrEnabled) this.#recordLastKnownLeader();
    this.#recordAssignment();
    const { leaderRecoveryState } = this.#targets;
    if (leaderRecoveryState !== undefined && leaderRecoveryState !== this.#partition.leaderRecoveryState) {
      this.#record.leaderRecoveryState = leaderRecoveryState;
    }
    return this.#record;
  }

  #completeReassignment(): void {
    const now = { removing: this.#removing, adding: this.#adding, replicas: this.#replicas };
    const completed = tryCompleteReassignment(now, this.#isr);
    if (completed === null) return;
    this.#isr = completed.isr;
    this.#replicas = completed.replicas;
    this.#removing = [];
    this.#adding = [];
  }

  /**
   * Updates the eligible leader replicas. While the ISR is smaller than `minIsr`, replicas that leave the ISR remain
   * eligible, unless they may have lost data.
   */
  #populateElr(): void {
    if (this.#isr.length >= this.#context.minIsr) {
      this.#elr = [];
      return;
    }
    const candidates = new Set([...this.#elr, ...this.#partition.isr]);
    const excluded = [...this.#isr, ...(this.#targets.uncleanShutdown ?? [])];
    this.#elr = without([...candidates], excluded).sort((a, b) => a - b);
  }

  #elect(): void {
    const { leader, unclean } = this.#findLeader();
    if (leader === this.#partition.leader) return;
    if (this.#elr.includes(leader)) {
      this.#isr = [leader];
      this.#elr = without(this.#elr, [leader]);
    }
    this.#record.leader = leader;
    if (!unclean) return;
    // After an unclean election the leader is the only ISR member; records that only other replicas have are lost.
    this.#record.isr = [leader];
    if (this.#partition.leaderRecoveryState !== LeaderRecoveryState.RECOVERING) {
      this.#record.leaderRecoveryState = LeaderRecoveryState.RECOVERING;
    }
  }

  #findLeader(): ElectionResult {
    const election = this.#targets.election ?? 'online';
    const preferred = this.#replicas[0];
    if (election === 'preferred' && preferred !== undefined && this.#isValidLeader(preferred)) return clean(preferred);
    // The current leader remains if it is still valid.
    if (this.#isValidLeader(this.#partition.leader)) return clean(this.#partition.leader);
    const candidates = election === 'preferred' ? this.#replicas.slice(1) : this.#replicas;
    const online = candidates.find((id) => this.#isValidLeader(id));
    if (online !== undefined) return clean(online);
    const lastKnown = this.#lastKnownLeader();
    if (lastKnown !== undefined) return { leader: lastKnown, unclean: true };
    if (election === 'unclean') {
      const anyone = this.#replicas.find((id) => this.#context.isAcceptableLeader(id));
      if (anyone !== undefined) return { leader: anyone, unclean: true };
    }
    return clean(NO_LEADER);
  }

  #isValidLeader(id: number): boolean {
    const eligible = this.#isr.includes(id) || (this.#isr.length === 0 && this.#elr.includes(id));
    return eligible && this.#context.isAcceptableLeader(id);
  }

  /** Returns the last known leader if the ISR and the ELR are empty and that broker is active again. */
  #lastKnownLeader(): number | undefined {
    if (!this.#context.elrEnabled || this.#elr.length > 0 || this.#isr.length > 0) return undefined;
    const [last, ...more] = this.#partition.lastKnownElr;
    if (last === undefined || more.length > 0) return undefined;
    return this.#context.isAcceptableLeader(last) ? last : undefined;
  }

  /**
   * If replicas are removed from the partition, adds the current leader to the change record. A record that contains a
   * leader increments the leader epoch, even if the leader stays the same.
   */
  #bumpEpochWhenReplicasLeave(): void {
    if (this.#record.leader !== NO_LEADER_CHANGE) return;
    if (!containsAll(this.#replicas, this.#partition.replicas)) this.#record.leader = this.#partition.leader;
  }

  #bumpEpochWhenIsrShrinks(): void {
    if (isIsrShrinkWithoutEpochBump(this.#context.metadataVersion)) return;
    if (this.#record.leader !== NO_LEADER_CHANGE || this.#record.isr === null) return;
    if (!containsAll(this.#record.isr, this.#partition.isr)) this.#record.leader = this.#partition.leader;
  }

  #recordElr(): void {
    const wasUnclean = this.#record.isr !== null;
    if (wasUnclean || !this.#context.elrEnabled) this.#elr = [];
    if (!sameReplicas(this.#elr, this.#partition.elr)) this.#record.eligibleLeaderReplicas = [...this.#elr];
  }

  #recordIsr(): void {
    if (this.#record.isr !== null || sameReplicas(this.#isr, this.#partition.isr)) return;
    // The ISR may become empty only if eligible leader replicas are enabled.
    if (this.#isr.length > 0 || this.#context.elrEnabled) this.#record.isr = [...this.#isr];
  }

  /** Stores the partition's last leader in `lastKnownElr` for as long as the partition has no leader. */
  #recordLastKnownLeader(): void {
    const { leader, lastKnownElr } = this.#partition;
    if (this.#record.leader === NO_LEADER && lastKnownElr.length === 0) this.#record.lastKnownElr = [leader];
    else if (this.#record.leader >= 0 && lastKnownElr.length > 0) this.#record.lastKnownElr = [];
  }

  #recordAssignment(): void {
    const partition = this.#partition;
    if (this.#replicas.length > 0) {
      if (isDirectoryAssignmentSupported(this.#context.metadataVersion)) this.#recordDirectories();
      if (!sameReplicas(this.#replicas, partition.replicas)) this.#record.replicas = [...this.#replicas];
    }
    if (!sameReplicas(this.#removing, partition.removingReplicas)) this.#record.removingReplicas = [...this.#removing];
    if (!sameReplicas(this.#adding, partition.addingReplicas)) this.#record.addingReplicas = [...this.#adding];
  }

  #recordDirectories(): void {
    const { directory } = this.#targets;
    // Remaining replicas keep their directories.
    if (directory === undefined && this.#replicas === this.#partition.replicas) return;
    const directories = this.#replicas.map((id) => {
      if (directory?.brokerId === id) return directory.id;
      return replicaDirectory(this.#partition, id) ?? this.#context.defaultDirectory(id);
    });
    const { directories: before } = this.#partition;
    const isSame = directories.length === before.length && directories.every((id, index) => id === before[index]);
    if (!isSame) this.#record.directories = directories;
  }
}

const clean = (leader: number): ElectionResult => ({ leader, unclean: false });
