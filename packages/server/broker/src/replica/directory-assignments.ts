/**
 * Reports to the controller which log directory holds each replica (KIP-858). Reports are batched, and one
 * AssignReplicasToDirs request is in flight at a time.
 *
 * Only the latest directory of a replica is reported. A request that fails as a whole is retried; errors of single
 * replicas are ignored.
 * Source: org.apache.kafka.server.AssignmentsManager.
 */
import type { Clock, Logger, Uuid } from '@skarab/base';
import {
  ApiError,
  type AssignReplicasToDirsRequest,
  type AssignReplicasToDirsRequestDirectoryData,
  type AssignReplicasToDirsResponse,
  ErrorCode,
  errorName,
  newAssignReplicasToDirsRequest,
} from '@skarab/protocol';
import type { Partition } from './partition.ts';

interface DirectoryAssignmentsOptions {
  readonly brokerId: number;
  readonly brokerEpoch: () => number;
  readonly send: (request: AssignReplicasToDirsRequest) => Promise<AssignReplicasToDirsResponse>;
  readonly clock: Clock;
  readonly logger: Logger;
}

type AssignedPartition = Pick<Partition, 'topicId' | 'index'>;

interface Assignment {
  readonly partition: AssignedPartition;
  readonly directoryId: Uuid;
  readonly onAssigned: (() => void) | undefined;
}

/** The same limit as in Kafka's brokers. */
const MAX_ASSIGNMENTS_PER_REQUEST = 2250;
const RETRY_MS = 1000;

export class DirectoryAssignments {
  readonly #options: DirectoryAssignmentsOptions;
  /** The assignments that have not been sent yet, by replica. */
  readonly #queued = new Map<string, Assignment>();
  #isSending = false;
  #isStopped = false;

  constructor(options: DirectoryAssignmentsOptions) {
    this.#options = options;
  }

  /**
   * Reports that a replica is, or will be, in a directory. Calls `onAssigned` once the controller has accepted the
   * assignment. If the replica is assigned to another directory before that, `onAssigned` is never called.
   */
  assign(partition: AssignedPartition, directoryId: Uuid, onAssigned?: () => void): void {
    this.#queued.set(keyOf(partition), { partition, directoryId, onAssigned });
    this.#sendAfter(0);
  }

  /** Stops sending. After the next start, the broker reports the remaining assignments again. */
  stop(): void {
    this.#isStopped = true;
  }

  #sendAfter(delayMs: number): void {
    if (this.#isSending || this.#queued.size === 0) return;
    this.#isSending = true;
    this.#options.clock.after(delayMs, () => void this.#send());
  }

  async #send(): Promise<void> {
    const sent = [...this.#queued.values()].slice(0, MAX_ASSIGNMENTS_PER_REQUEST);
    if (this.#isStopped) return;
    for (const { partition } of sent) this.#queued.delete(keyOf(partition));

    const { send, brokerId, brokerEpoch, logger } = this.#options;
    const request = newAssignReplicasToDirsRequest({
      brokerId,
      brokerEpoch: BigInt(brokerEpoch()),
      directories: directoriesOf(sent),
    });
    const errorCode = await send(request).then(
      (response) => response.errorCode,
      (error: unknown) => (error instanceof ApiError ? error.errorCode : ErrorCode.NOT_CONTROLLER),
    );
    this.#isSending = false;

    // Controllers without KIP-858 never accept assignments: retrying is pointless.
    const hasFailed = errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.UNSUPPORTED_VERSION;
    if (hasFailed) {
      logger.warn({ replicas: sent.length, error: errorName(errorCode) }, 'cannot report the directories of replicas');
      this.#requeue(sent);
    } else {
      for (const { onAssigned } of sent) onAssigned?.();
    }

    this.#sendAfter(hasFailed ? RETRY_MS : 0);
  }

  #requeue(assignments: readonly Assignment[]): void {
    for (const assignment of assignments) {
      const key = keyOf(assignment.partition);
      if (!this.#queued.has(key)) this.#queued.set(key, assignment);
    }
  }
}

function keyOf({ topicId, index }: AssignedPartition): string {
  return `${topicId}:${index}`;
}

/** Groups assignments by directory and topic, which is the layout of the request. */
function directoriesOf(assignments: readonly Assignment[]): AssignReplicasToDirsRequestDirectoryData[] {
  const byDirectory = Map.groupBy(assignments, ({ directoryId }) => directoryId);
  return [...byDirectory].map(([id, inDirectory]) => ({
    id,
    topics: [...Map.groupBy(inDirectory, ({ partition }) => partition.topicId)].map(([topicId, inTopic]) => ({
      topicId,
      partitions: inTopic.map(({ partition }) => ({ partitionIndex: partition.index })),
    })),
  }));
}
