/**
 * The state machine of a simulated replica: a hash over all records, which is also the content of its snapshots.
 *
 * All replicas report their committed states to one shared `CommittedStates`, which detects differences.
 */
import type { Steps } from '@skarab/base';
import type { CommittedBatch } from '../../core/committed-batch.ts';
import type { LeaderAndEpoch, RaftListener, SnapshotContents } from '../../host/listener.ts';
import { Violation } from './violation.ts';

/** The state machine's state at one offset. `epoch` is the epoch of the last batch before that offset. */
interface State {
  readonly hash: number;
  readonly epoch: number;
}

/** Maps the end offset of each committed batch to the state that every replica must have at that offset. */
export class CommittedStates {
  readonly #states = new Map<number, State>();
  #endOffset = 0;

  /** The highest committed offset of any replica. */
  get endOffset(): number {
    return this.#endOffset;
  }

  /**
   * Records that a replica has committed everything before `offset` with this state.
   *
   * @throws Violation if another replica differs.
   */
  enter(nodeId: number, offset: number, state: State): void {
    const known = this.#states.get(offset);
    if (known === undefined) {
      this.#states.set(offset, state);
      this.#endOffset = Math.max(this.#endOffset, offset);
    } else if (known.hash !== state.hash || known.epoch !== state.epoch) {
      throw new Violation(
        `node ${nodeId} has committed different records before ${offset} than another node: ${JSON.stringify([known, state])}`,
      );
    }
  }
}

interface Step {
  readonly endOffset: number;
  readonly state: State;
}

export class SimulatedStateMachine implements RaftListener {
  readonly #nodeId: number;
  readonly #book: CommittedStates;
  #stable: Step = { endOffset: 0, state: { hash: 0, epoch: 0 } };
  /** The state after each batch that has been applied but is not committed yet. */
  #pending: Step[] = [];
  leader: LeaderAndEpoch = { leaderId: null, epoch: 0 };
  /** Number of loaded snapshots. */
  snapshotCount = 0;

  constructor(nodeId: number, book: CommittedStates) {
    this.#nodeId = nodeId;
    this.#book = book;
  }

  get nextOffset(): number {
    return this.#stable.endOffset;
  }

  /** The committed state and its end offset. */
  get stable(): Step {
    return this.#stable;
  }

  /** Content of a snapshot of the committed state; large enough to be fetched in several chunks. */
  snapshotValues(): Uint8Array[] {
    const { hash } = this.#stable.state;
    return [Buffer.from(`state ${hash}`), Buffer.alloc(600, 'x')];
  }

  /** Applies a batch that this node appends as leader. */
  append(batch: Pick<CommittedBatch, 'lastOffset' | 'epoch' | 'values'>): void {
    this.#pending.push(this.#next(batch));
  }

  *handleSnapshot({ id, batches }: SnapshotContents): Steps<void> {
    const first = [...batches].flatMap(({ values }) => values)[0];
    const hash = Number(Buffer.from(first!).toString().split(' ')[1]);
    this.#stable = { endOffset: id.offset, state: { hash, epoch: id.epoch } };
    this.#pending = [];
    this.snapshotCount++;
    this.#book.enter(this.#nodeId, id.offset, this.#stable.state);
  }

  // biome-ignore lint/correctness/useYield: finishes in one event-loop turn
  *handleBatches(batches: readonly CommittedBatch[]): Steps<void> {
    for (const batch of batches) this.#pending.push(this.#next(batch));
  }

  handleHighWatermark(offset: number): void {
    for (let step = this.#pending[0]; step !== undefined && step.endOffset <= offset; step = this.#pending[0]) {
      this.#pending.shift();
      this.#stable = step;
      this.#book.enter(this.#nodeId, step.endOffset, step.state);
    }
  }

  handleLeaderChange(leader: LeaderAndEpoch): void {
    const wasLocal = this.leader.leaderId === this.#nodeId;
    this.leader = leader;
    if (wasLocal && leader.leaderId !== this.#nodeId) this.#pending = [];
  }

  #next({ lastOffset, epoch, values }: Pick<CommittedBatch, 'lastOffset' | 'epoch' | 'values'>): Step {
    const { state, endOffset } = this.#pending.at(-1) ?? this.#stable;
    let hash = Math.imul(state.hash ^ endOffset, 0x01000193) >>> 0;
    for (const value of values) for (const byte of value) hash = Math.imul(hash ^ byte, 0x01000193) >>> 0;
    return { endOffset: lastOffset + 1, state: { hash, epoch } };
  }
}
