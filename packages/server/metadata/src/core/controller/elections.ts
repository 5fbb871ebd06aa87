/**
 * Decides on ElectLeaders and on the periodic elections of the controller.
 *
 * Source: org.apache.kafka.controller.ReplicationControlManager (electLeaders, maybeBalancePartitionLeaders,
 * maybeElectUncleanLeaders); KIP-460.
 */
import {
  type ElectLeadersRequest,
  type ElectLeadersResponse,
  type ElectLeadersResponsePartitionResult,
  ErrorCode,
  newElectLeadersResponse,
  newElectLeadersResponsePartitionResult,
} from '@skarab/protocol';
import { DESIGNATED_ELECTION, type Designation, designationOf } from '@skarab/protocol/repair';
import type { TopicIdPartition, TopicImage } from '../image/topics-image.ts';
import type { MetadataRecord } from '../record/metadata-record.ts';
import { hasPreferredLeader, NO_LEADER } from '../registration/partition-registration.ts';
import type { ConfigurationControl } from './configuration-control.ts';
import type { ControllerState } from './controller-state.ts';
import { type Decision, decide, type ErrorValue, failure, reject, standardFailure } from './decision.ts';
import type { Leadership } from './leadership.ts';

/** Protocol numbers of the election types in ElectLeaders. */
export const ElectionType = { PREFERRED: 0, UNCLEAN: 1 } as const;

/** The maximum number of elections per periodic run. The next run handles the remaining partitions. */
const MAX_ELECTIONS = 1000;
/** For this long after a broker's restart, stale DNS caches may keep clients and followers from reaching it. */
const NEWCOMER_MS = 60_000;

/** Decider of leader elections. */
export class Elections {
  readonly #state: ControllerState;
  readonly #configuration: ConfigurationControl;
  readonly #leadership: Leadership;

  constructor(state: ControllerState, configuration: ConfigurationControl, leadership: Leadership) {
    this.#state = state;
    this.#configuration = configuration;
    this.#leadership = leadership;
  }

  /**
   * Elects leaders for the requested partitions. If the request names none (null), elects leaders for all partitions.
   */
  electLeaders(request: ElectLeadersRequest): Decision<ElectLeadersResponse> {
    const { electionType, topicPartitions } = request;
    const isDesignated = electionType === DESIGNATED_ELECTION && topicPartitions?.every(designationOf) === true;
    if (electionType !== ElectionType.PREFERRED && electionType !== ElectionType.UNCLEAN && !isDesignated) {
      return reject(ErrorCode.INVALID_REQUEST, `Unknown election type ${electionType}`);
    }
    const records: MetadataRecord[] = [];
    const replicaElectionResults = [...(topicPartitions ?? this.#all())].map((requested) => {
      const { topic, partitions } = requested;
      const election = isDesignated ? designationOf(requested)! : electionType;
      const results = partitions.map((id) => electionResult(id, this.#elect(topic, id, election, records)));
      // The response to a request for all partitions omits the partitions that needed no election.
      const hasElection = (r: { errorCode: number }): boolean => r.errorCode !== ErrorCode.ELECTION_NOT_NEEDED;
      return { topic, partitionResult: topicPartitions === null ? results.filter(hasElection) : results };
    });
    return decide(records, newElectLeadersResponse({ replicaElectionResults }));
  }

  /**
   * Moves leadership back to the preferred leaders. A broker that has only just joined is skipped until the next run,
   * which is `periodMs` later. The decision's response is true if more partitions remain.
   */
  balanceLeaders(nowMs: number, periodMs: number): Decision<boolean> {
    const newcomers = this.#state.heartbeats.joinedAfter(nowMs - Math.min(periodMs, NEWCOMER_MS));
    return this.#electSome(this.#state.index.imbalanced, (topic, partition) => {
      if (newcomers.has(topic.partitions[partition]!.replicas[0]!)) return null;
      return this.#leadership.change(topic, partition, { election: 'preferred' });
    });
  }

  /**
   * Elects leaders for leaderless partitions of topics that allow unclean elections. The decision's response is true if
   * more partitions remain.
   */
  electUncleanly(): Decision<boolean> {
    return this.#electSome(this.#state.index.led.get(NO_LEADER), (topic, partition) => {
      if (!this.#configuration.isUncleanElectionEnabled(topic.name)) return null;
      return this.#leadership.change(topic, partition, { election: 'unclean' });
    });
  }

  #electSome(
    partitions: Iterable<TopicIdPartition>,
    elect: (topic: TopicImage, partition: number) => MetadataRecord | null,
  ): Decision<boolean> {
    const records: MetadataRecord[] = [];
    for (const { topicId, partition } of partitions) {
      const record = elect(this.#state.image.topics.byId.get(topicId)!, partition);
      if (record !== null) records.push(record);
      if (records.length >= MAX_ELECTIONS) return decide(records, true);
    }
    return decide(records, false);
  }

  *#all(): Generator<NonNullable<ElectLeadersRequest['topicPartitions']>[number]> {
    for (const { name, partitions } of this.#state.image.topics.byName.values()) {
      yield { topic: name, partitions: [...partitions.keys()] };
    }
  }

  #elect(
    topicName: string,
    partitionId: number,
    election: number | Designation,
    records: MetadataRecord[],
  ): ErrorValue {
    const topic = this.#state.image.topics.byName.get(topicName);
    if (topic === undefined) return failure(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `No such topic as ${topicName}`);

    const partition = topic.partitions[partitionId];
    if (partition === undefined) {
      const message = `No such partition as ${topicName}-${partitionId}`;
      return failure(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, message);
    }

    const isPreferred = election === ElectionType.PREFERRED;
    if (isPreferred ? hasPreferredLeader(partition) : partition.leader !== NO_LEADER) {
      return standardFailure(ErrorCode.ELECTION_NOT_NEEDED);
    }

    const designation = typeof election === 'number' ? undefined : election;
    if (designation !== undefined && designation.leaderEpoch !== partition.leaderEpoch)
      return standardFailure(ErrorCode.FENCED_LEADER_EPOCH);

    const record = isPreferred
      ? this.#leadership.change(topic, partitionId, { election: 'preferred' })
      : this.#leadership.electUncleanly(
          topic,
          partitionId,
          designation === undefined ? partition.replicas : [designation.leader],
        );
    if (record === null) {
      return standardFailure(
        isPreferred ? ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE : ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE,
      );
    }

    records.push(record);
    return failure(ErrorCode.NONE);
  }
}

function electionResult(partitionId: number, error: ErrorValue): ElectLeadersResponsePartitionResult {
  return newElectLeadersResponsePartitionResult({ partitionId, errorCode: error.code, errorMessage: error.message });
}
