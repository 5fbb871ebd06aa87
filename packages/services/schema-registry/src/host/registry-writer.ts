/** Makes changes on the leader, one at a time, so that each decision sees all earlier changes. */
import { ApiError, ErrorCode } from '@skarab/protocol';
import { RecordSequence } from '../core/record-sequence.ts';
import type { RegistryDecision } from '../core/registry-decision.ts';
import type { RegistryRecord } from '../core/registry-record.ts';
import { RestError } from '../core/rest-error.ts';
import type { WriterEpoch } from '../core/writer-epoch.ts';
import type { LeaderElection } from './leader-election.ts';
import type { SchemaLog } from './schema-log.ts';

export class RegistryWriter {
  readonly #log: SchemaLog;
  readonly #election: Pick<LeaderElection, 'leader' | 'leave'>;
  #last: Promise<unknown> = Promise.resolve();
  /** The sequence numbers for the current epoch. */
  #sequence: RecordSequence | undefined;
  /** The offset of the last record that this leader has appended. */
  #lastOffset = -1;

  constructor(log: SchemaLog, election: Pick<LeaderElection, 'leader' | 'leave'>) {
    this.#log = log;
    this.#election = election;
  }

  /**
   * Runs `decide`, appends the records of its decision, and returns the decision's result.
   *
   * @throws any error of `decide`.
   * @throws ClientError or StateError if appending fails.
   * @throws RestError 50002 if `signal` aborted while the change was queued.
   * @throws RestError 50004 if this node no longer leads.
   */
  write(decide: () => RegistryDecision | Promise<RegistryDecision>, signal: AbortSignal): Promise<unknown> {
    const done = this.#last.then(() => {
      // Drop abandoned requests. While Kafka is down, each change takes seconds to fail, so the retries of clients
      // would pile up.
      if (signal.aborted) throw new RestError(50002, 'Write operation timed out');
      return this.#write(decide);
    });
    this.#last = done.catch(() => {});
    return done;
  }

  /** Resolves when no change is being written. */
  async idle(): Promise<void> {
    await this.#last;
  }

  /**
   * Code path: registration, step 5 — on the leader, runs one change at a time, after the state has caught up with all
   * earlier writes.
   */
  async #write(decide: () => RegistryDecision | Promise<RegistryDecision>): Promise<unknown> {
    const writer = this.#ownEpoch();
    if (this.#sequence?.writer !== writer) {
      this.#lastOffset = await this.#log.catchUp();
      this.#sequence = new RecordSequence(writer);
    }

    const sequence = this.#sequence;
    try {
      // Append NOOP records for all sequence numbers with an unknown outcome. Afterwards, no earlier append can add a
      // record to the topic any more, whether it came from this leader or a predecessor. The state is then complete.
      await this.#append(sequence.pendingNoops, sequence);
      const { records, result } = await decide();
      // Check the lease again, because reading and deciding may have taken a long time.
      this.#ownEpoch();
      await this.#append(records, sequence);
      return result;
    } catch (error) {
      if (!isFenced(error)) throw error;
      this.#election.leave();
      throw leaderChanged(error);
    }
  }

  /**
   * Appends records, and checks that they landed at a higher offset than the previous append. That check fails in two
   * cases:
   *
   * - The topic has lost records.
   * - The group has lost the latest epoch. The broker then mistakes the records for duplicates of another leader's.
   *
   * @throws the same errors as `SchemaLog.append`.
   * @throws ApiError INVALID_PRODUCER_EPOCH if the offset has not advanced.
   */
  async #append(records: readonly RegistryRecord[], sequence: RecordSequence): Promise<void> {
    const offset = await this.#log.append(records, sequence);
    if (records.length === 0) return;
    if (offset <= this.#lastOffset) throw new ApiError(ErrorCode.INVALID_PRODUCER_EPOCH);
    this.#lastOffset = offset;
  }

  #ownEpoch(): WriterEpoch {
    const writer = this.#election.leader?.writer;
    if (writer === undefined) throw leaderChanged();
    return writer;
  }
}

/**
 * Whether the broker rejects further records from this leader, because there is a newer leader or an unclean leader
 * election has lost records.
 */
function isFenced(error: unknown): boolean {
  const { errorCode } = error as Partial<ApiError>;
  return errorCode === ErrorCode.INVALID_PRODUCER_EPOCH || errorCode === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER;
}

const leaderChanged = (cause?: unknown): RestError =>
  new RestError(50004, 'Error while forwarding the request: the leader has changed', { cause });
