/** The requests of a repair to other nodes. A failed request counts as an empty response, and is repeated later. */
import { type Logger, messageOf, partitionName } from '@skarab/base';
import type { NodeChannels } from '@skarab/connections';
import type { ControllerApi, LocalReplica } from '@skarab/metadata';
import { describeLogDirsApi, ErrorCode, listOffsetsApi, newListOffsetsRequest } from '@skarab/protocol';
import {
  designatedElections,
  REPAIR_REPORT_REQUEST,
  type ReplicaReport,
  readRepairReport,
} from '@skarab/protocol/repair';

const EARLIEST = -2n;
const ELECT_LEADERS_VERSION = 2;

export class RepairPeers {
  readonly #nodeId: number;
  readonly #channels: NodeChannels;
  readonly #controller: ControllerApi;
  readonly #logger: Logger;

  constructor(nodeId: number, channels: NodeChannels, controller: ControllerApi, logger: Logger) {
    this.#nodeId = nodeId;
    this.#channels = channels;
    this.#controller = controller;
    this.#logger = logger;
  }

  /** Returns the log start offsets, by partition name, of those partitions that a broker really leads. */
  async startOffsets(leader: number, replicas: readonly LocalReplica[]): Promise<Map<string, number>> {
    const topics = Array.from(
      Map.groupBy(replicas, ({ topic }) => topic),
      ([name, ofTopic]) => ({
        name,
        partitions: ofTopic.map(({ partition, registration }) => ({
          partitionIndex: partition,
          currentLeaderEpoch: registration.leaderEpoch,
          timestamp: EARLIEST,
        })),
      }),
    );
    const request = newListOffsetsRequest({ replicaId: this.#nodeId, topics });
    const response = await this.#attempt(() => this.#channels.to(leader).send(listOffsetsApi, request));

    const offsets = new Map<string, number>();
    for (const { name: topic, partitions } of response?.topics ?? []) {
      for (const { partitionIndex: partition, errorCode, offset } of partitions) {
        // A JVM leader may hide its start offset from a follower, which must then assume that no record was deleted.
        const isLeader = errorCode === ErrorCode.NONE || errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED;
        if (isLeader) offsets.set(partitionName({ topic, partition }), Math.max(0, Number(offset)));
      }
    }
    return offsets;
  }

  /** Returns the damaged and the leaderless replicas of a broker. */
  async reports(brokerId: number): Promise<readonly ReplicaReport[]> {
    const report = await this.#attempt(() =>
      this.#channels.to(brokerId).send(describeLogDirsApi, REPAIR_REPORT_REQUEST).then(readRepairReport),
    );
    return report?.replicas ?? [];
  }

  /** The results arrive as metadata. */
  async elect(leaders: readonly ReplicaReport[]): Promise<void> {
    await this.#attempt(() =>
      this.#controller.electLeaders({ requestVersion: ELECT_LEADERS_VERSION }, designatedElections(leaders)),
    );
  }

  close(): void {
    this.#channels.close();
  }

  async #attempt<Result>(send: () => Promise<Result>): Promise<Result | undefined> {
    try {
      return await send();
    } catch (error) {
      this.#logger.debug({ error: messageOf(error) }, 'a request for the repair of replicas has failed');
      return undefined;
    }
  }
}
