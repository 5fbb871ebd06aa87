/**
 * Decides which heartbeats of a streams group report how far the local state of each task is (KIP-1071).
 *
 * The assignor prefers the member that has the most of a task's state, so the join has the first report. The
 * coordinator sets the interval of the later ones. Brokers before Kafka 4.4 reject the reports, and set no interval.
 * Source: org.apache.kafka.clients.consumer.internals.StreamsGroupHeartbeatRequestManager.
 */
import { ErrorCode, type StreamsGroupHeartbeatRequest, type StreamsGroupHeartbeatResponse } from '@skarab/protocol';
import { parseTaskName } from './assignment.ts';

/** The sums of the changelog offsets of a task's stores. */
export interface TaskProgress {
  readonly task: string;
  readonly offset: number;
  /** Undefined if the member does not know where all of these changelogs end. */
  readonly endOffset: number | undefined;
}

type Report = Pick<StreamsGroupHeartbeatRequest, 'taskOffsets' | 'taskEndOffsets'>;

export class OffsetReports {
  /** Undefined before the coordinator has responded, and 0 if it does not take reports. */
  #intervalMs: number | undefined;
  #hasHadState = false;
  #reportedAtMs = 0;
  /** Identifies the tasks of the last report. Undefined if the coordinator may not have that report. */
  #reported: string | undefined;

  /** Returns a report if the interval has passed, or if the coordinator does not know of these tasks. */
  take(tasks: readonly TaskProgress[], nowMs: number): Report | undefined {
    this.#hasHadState ||= tasks.length > 0;
    if (this.#intervalMs === 0 || !this.#hasHadState) return undefined;
    const names = tasks.map(({ task, endOffset }) => `${task} ${endOffset !== undefined}`).join();
    if (names === this.#reported && nowMs < this.#reportedAtMs + (this.#intervalMs ?? 0)) return undefined;

    this.#reported = names;
    this.#reportedAtMs = nowMs;
    return {
      taskOffsets: tasks.map(({ task, offset }) => entryOf(task, offset)),
      taskEndOffsets: tasks.flatMap(({ task, endOffset }) => (endOffset === undefined ? [] : entryOf(task, endOffset))),
    };
  }

  onAccepted(intervalMs: number): void {
    this.#intervalMs = Math.max(0, intervalMs);
  }

  /** Call this after a failed heartbeat. Its report may be lost, and a new coordinator starts without reports. */
  onFailure(): void {
    this.#reported = undefined;
  }

  /** Stops the reports if this response rejects them, and returns whether it does. Only its message shows that. */
  isRejectedBy({ errorCode, errorMessage }: StreamsGroupHeartbeatResponse): boolean {
    if (errorCode !== ErrorCode.INVALID_REQUEST || !errorMessage?.startsWith('TaskOffsets')) return false;
    this.#intervalMs = 0;
    return true;
  }
}

function entryOf(task: string, offset: number): NonNullable<Report['taskOffsets']>[number] {
  const { subtopology, partition } = parseTaskName(task);
  return { subtopologyId: String(subtopology), partition, offset: BigInt(offset) };
}
