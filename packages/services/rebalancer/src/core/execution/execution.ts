/**
 * The state machine that executes a proposal. From the moves, a fresh snapshot and the time, it decides which requests
 * to send next.
 *
 * The cluster keeps changing while a proposal runs, so a move that was safe when it was planned may not be safe now.
 * Every step checks again.
 *
 * For example, a partition with min.insync.replicas=2 is to move from the replicas [1, 2, 3] to [1, 2, 4]:
 *
 * - If the ISR has shrunk to [3], the partition would have one in-sync replica afterwards, just as now, so the move may
 *   start. The rule is that a move never takes the ISR below the smaller of its current size and the minimum.
 * - If broker 4 dies during the copy, the move waits for 60 seconds (`execution.dead.broker.timeout.ms`), and is then
 *   cancelled.
 * - If the ISR is [1, 4] when a user stops the execution, the move is not cancelled, because that would remove replica
 *   4 and leave only [1].
 * - If another tool reassigns the partition, the move fails, and the partition is left alone.
 */
import type { Steps } from '@skarab/base';
import type { ClusterSnapshot } from '../cluster/snapshot.ts';
import { addedBy, type Move, nameOf, type ReplicaDisk } from '../proposal/proposal.ts';
import { type ExecutionLimits, MoveAdmission } from './move-admission.ts';
import { ClusterView, type MovePhase } from './phase.ts';

/** The requests that the executor is to send next, once it has set the throttles. */
export interface ExecutionStep {
  /**
   * The moves that are copying data between brokers, including those that start in this step. They must be throttled.
   */
  readonly copying: Move[];
  /** Whether any replica is moving between the disks of a broker. */
  hasDiskMoves: boolean;
  /** The log directories to request with AlterReplicaLogDirs, for replicas that a broker has or is about to get. */
  readonly placements: (readonly [Move, ReplicaDisk])[];
  /**
   * The intra-broker moves to cancel. Each has an entry in `placements` that names the replica's current directory,
   * which cancels the move.
   */
  readonly reverted: Move[];
  readonly reassignments: Move[];
  readonly cancellations: Move[];
  readonly elections: Move[];
}

export interface Progress {
  readonly moves: number;
  readonly done: number;
  readonly inFlight: number;
  /** The number of moves that were skipped because their topic was deleted. */
  readonly obsolete: number;
  readonly failed: number;
  /** The number of moves that were skipped or rolled back because the execution was stopped. */
  readonly cancelled: number;
  readonly bytes: number;
  readonly copiedBytes: number;
}

type MoveResult = 'done' | 'obsolete' | 'failed' | 'cancelled';

/**
 * What the execution tracks about an unfinished move. It is only kept in memory, and can be rebuilt from the cluster
 * after a restart.
 */
interface MoveState {
  isRequested?: boolean;
  /** Whether the controller has accepted the move's reassignment. */
  isStarted?: boolean;
  /**
   * When the partition was first seen with unexpected replicas. The cause may be stale metadata, so the move fails only
   * if the replicas stay unexpected.
   */
  unexpectedSinceMs?: number | undefined;
  outageMs?: number | undefined;
  leastMissing?: number;
  phase?: MovePhase;
  /**
   * The failure that caused the move to be cancelled. Undefined if the move is cancelled because the execution was
   * stopped.
   */
  failure?: string;
}

/** The inputs and the result of the step that is being decided. */
interface StepContext {
  readonly view: ClusterView;
  readonly admission: MoveAdmission;
  readonly step: ExecutionStep;
  readonly nowMs: number;
  readonly isStalled: boolean;
}

/** How many upcoming moves each snapshot covers, in addition to the maximum number in flight. */
const LOOKAHEAD = 1000;
/** How long the metadata of a broker may lag behind the controller. */
const STALE_METADATA_MS = 5000;
const MAX_NOTES = 100;
const MOVES_PER_STEP = 128;

export class Execution {
  /** One sentence for each move that has failed or become obsolete, up to `MAX_NOTES`. */
  readonly notes: string[] = [];
  readonly #limits: ExecutionLimits;
  readonly #open: Map<Move, MoveState>;
  readonly #counts = { done: 0, obsolete: 0, failed: 0, cancelled: 0 };
  readonly #moves: number;
  #bytes: number;
  #settledBytes = 0;
  #inFlightBytes = 0;
  #inFlight = 0;
  #progressMs: number;
  #isStopping = false;
  /**
   * Whether the next step checks all moves. The first step does, because a previous rebalancer may have started any of
   * them.
   */
  #watchesAll = true;

  constructor(moves: readonly Move[], limits: ExecutionLimits, nowMs: number) {
    this.#limits = limits;
    this.#open = new Map(moves.map((move) => [move, {}]));
    this.#moves = moves.length;
    this.#bytes = moves.reduce((sum, move) => sum + bytesOf(move), 0);
    this.#progressMs = nowMs;
  }

  get isOver(): boolean {
    return this.#open.size === 0;
  }

  get progress(): Progress {
    const copiedBytes = Math.min(this.#bytes, this.#settledBytes + this.#inFlightBytes);
    return { moves: this.#moves, ...this.#counts, inFlight: this.#inFlight, bytes: this.#bytes, copiedBytes };
  }

  /** Returns the moves whose partitions the next snapshot must include. */
  watched(): Move[] {
    const count = this.#watchesAll || this.#isStopping ? this.#open.size : this.#limits.movesInCluster + LOOKAHEAD;
    return this.#open.keys().take(count).toArray();
  }

  /** Starts no further moves, and cancels those in flight. */
  stop(): void {
    this.#isStopping = true;
  }

  /**
   * Decides the next requests. `moves` must come from `watched`, and `snapshot` must have been read after that call.
   * Code path: rebalance, step 4 — reads each move's progress from a new snapshot, and starts the moves that have disk
   * space and enough in-sync replicas.
   */
  *step(moves: readonly Move[], snapshot: ClusterSnapshot, nowMs: number): Steps<ExecutionStep> {
    const view = new ClusterView(snapshot);
    const step = {
      copying: [],
      hasDiskMoves: false,
      placements: [],
      reverted: [],
      reassignments: [],
      cancellations: [],
      elections: [],
    };

    const phases: [Move, MovePhase][] = [];
    for (const move of moves) {
      phases.push([move, this.#observe(move, view, nowMs)]);
      if (phases.length % MOVES_PER_STEP === 0) yield;
    }

    const isStalled = nowMs - this.#progressMs >= this.#limits.stallMs;
    const context: StepContext = { view, admission: new MoveAdmission(view, this.#limits), step, nowMs, isStalled };
    this.#watchesAll = false;
    this.#inFlight = 0;
    this.#inFlightBytes = 0;

    // Handle the moves in flight first, so that they count against the limits before any new move starts.
    for (const [index, [move, phase]] of phases.entries()) {
      if (!isWaiting(phase)) this.#follow(move, phase, context);
      if (index % MOVES_PER_STEP === 0) yield;
    }

    for (const [index, [move, phase]] of phases.entries()) {
      if (isWaiting(phase)) this.#consider(move, phase === 'disks-pending', context);
      if (index % MOVES_PER_STEP === 0) yield;
    }

    if (isStalled) this.#progressMs = nowMs;
    return step;
  }

  onReassigned(move: Move): void {
    const moveState = this.#open.get(move);
    if (moveState !== undefined) moveState.isStarted = true;
  }

  onCancelled(move: Move): void {
    const { failure } = this.#open.get(move) ?? {};
    this.#settle(move, failure === undefined ? 'cancelled' : 'failed', failure);
  }

  /** Fails a move because the cluster has rejected one of its requests with a non-retriable error. */
  onRejected(move: Move, message: string): void {
    this.#settle(move, 'failed', message);
  }

  /**
   * Returns the move's phase, and records when the move last made progress.
   *
   * If a started move looks pending again, its phase is `changed`. This may only be stale metadata, so it is tolerated
   * for a while.
   */
  #observe(move: Move, view: ClusterView, nowMs: number): MovePhase {
    const moveState = this.#open.get(move)!;
    let phase = view.phaseOf(move);
    if (phase === 'changed' || (phase === 'pending' && moveState.isStarted)) {
      moveState.unexpectedSinceMs ??= nowMs;
      phase = 'changed';
    } else moveState.unexpectedSinceMs = undefined;
    if (phase === 'reassigning') moveState.isStarted = true;
    if (phase !== moveState.phase && !isWaiting(phase)) this.#progressMs = nowMs;
    if (phase !== moveState.phase) moveState.leastMissing = Number.POSITIVE_INFINITY;
    moveState.phase = phase;
    if (phase === 'reassigning' || phase === 'moving-disks') {
      const missing = missingOf(move, view);
      if (missing < moveState.leastMissing!) [moveState.leastMissing, this.#progressMs] = [missing, nowMs];
    }
    return phase;
  }

  #follow(move: Move, phase: MovePhase, context: StepContext): void {
    const { view, admission, step, nowMs } = context;
    const moveState = this.#open.get(move)!;
    if (phase === 'done') this.#settle(move, 'done');
    else if (phase === 'deleted') this.#settle(move, 'obsolete', 'its topic was deleted');
    else if (phase === 'taken-over') this.#settle(move, 'failed', 'another tool is reassigning it');
    else if (phase === 'changed' && nowMs - moveState.unexpectedSinceMs! >= STALE_METADATA_MS)
      this.#settle(move, 'failed', `another tool has assigned it to ${view.partitionOf(move)!.replicas.join(',')}`);
    else if (phase === 'electing') this.#elect(move, context);
    else {
      this.#inFlight++;
      this.#inFlightBytes += Math.max(0, bytesOf(move) - missingOf(move, view));
      admission.take(move, phase === 'moving-disks');
      if (phase === 'moving-disks') step.hasDiskMoves = true;
      else if (addedBy(move).length > 0) step.copying.push(move);
      if (phase !== 'changed') this.#cancelIfNeeded(move, phase === 'moving-disks', context);
    }
  }

  #cancelIfNeeded(move: Move, isBetweenDisks: boolean, context: StepContext): void {
    const { view, step, isStalled } = context;
    const failure = this.#lastingOutage(move, context) ?? (isStalled ? 'it has made no progress' : undefined);
    if (failure === undefined && !this.#isStopping) return;
    if (failure !== undefined) this.#open.get(move)!.failure = failure;

    if (isBetweenDisks) {
      // A broker deletes its future replica when it is told to keep the replica in its current log directory.
      for (const { brokerId } of view.misplaced(move)) {
        const path = view.pathOf(view.partitionOf(move)!, brokerId);
        if (path !== undefined) step.placements.push([move, { brokerId, path }]);
      }
      step.reverted.push(move);
    } else if (view.mayCancel(move)) step.cancellations.push(move);
    else if (isStalled)
      this.#settle(
        move,
        'failed',
        `${failure}; its reassignment goes on, because too few of the old replicas are in sync`,
      );
  }

  #elect(move: Move, context: StepContext): void {
    const { view, admission, step, isStalled } = context;
    const failure =
      this.#lastingOutage(move, context) ?? (isStalled ? `broker ${move.leader} cannot lead it` : undefined);
    this.#inFlightBytes += bytesOf(move);
    if (failure !== undefined) this.#settle(move, 'failed', failure);
    else if (!view.partitionOf(move)!.isr.includes(move.leader)) {
      if (this.#isStopping) this.#settle(move, 'cancelled');
    } else if (step.elections.length < this.#limits.leaderMoves) {
      this.#inFlight++;
      admission.take(move, false);
      step.elections.push(move);
    }
  }

  #consider(move: Move, isBetweenDisks: boolean, context: StepContext): void {
    const { admission, isStalled } = context;
    const moveState = this.#open.get(move)!;
    const failure = this.#lastingOutage(move, context);
    if (this.#isStopping) this.#settle(move, 'cancelled');
    else if (failure !== undefined) this.#settle(move, 'failed', failure);
    else if (moveState.outageMs === undefined) {
      const ignored = isStalled && moveState.isRequested ? 'the cluster does not start it' : undefined;
      const obstacle = findBlocker(move, isBetweenDisks, context) ?? ignored;
      if (obstacle !== undefined && isStalled) this.#settle(move, 'failed', obstacle);
      else if (obstacle !== undefined || !admission.admits(move, isBetweenDisks)) admission.postpone(move);
      else this.#start(move, isBetweenDisks, context);
    }
  }

  #start(move: Move, isBetweenDisks: boolean, { view, admission, step }: StepContext): void {
    this.#open.get(move)!.isRequested = true;
    this.#inFlight++;
    admission.take(move, isBetweenDisks);
    if (isBetweenDisks) step.hasDiskMoves = true;
    else step.reassignments.push(move);
    if (!isBetweenDisks && addedBy(move).length > 0) step.copying.push(move);
    for (const copy of view.misplaced(move))
      if (isBetweenDisks || (!move.from.includes(copy.brokerId) && view.hasSeveralDisks(copy.brokerId)))
        step.placements.push([move, copy]);
  }

  /**
   * Describes the failed broker, disk or leader that has blocked the move for longer than `deadBrokerMs`. Returns
   * undefined if there is none.
   */
  #lastingOutage(move: Move, { view, nowMs }: StepContext): string | undefined {
    const moveState = this.#open.get(move)!;
    const outage = view.outage(move);
    moveState.outageMs = outage === undefined ? undefined : (moveState.outageMs ?? nowMs);
    return outage !== undefined && nowMs - moveState.outageMs! >= this.#limits.deadBrokerMs ? outage : undefined;
  }

  #settle(move: Move, outcome: MoveResult, note?: string): void {
    if (!this.#open.delete(move)) return;
    this.#counts[outcome]++;
    if (outcome === 'done') this.#settledBytes += bytesOf(move);
    else this.#bytes -= bytesOf(move);
    if (note !== undefined && this.notes.length < MAX_NOTES) this.notes.push(`${nameOf(move)} was not moved: ${note}.`);
  }
}

/** Returns why a move could not start even if no other move were in flight, or undefined if it could. */
function findBlocker(move: Move, isBetweenDisks: boolean, { view, admission }: StepContext): string | undefined {
  const state = view.partitionOf(move)!;
  if (!isBetweenDisks && !view.mayStart(move)) return 'it would have too few replicas in sync';
  const silent = view.misplaced(move).find(({ brokerId }) => view.pathOf(state, brokerId) === undefined);
  if (isBetweenDisks && silent !== undefined) return `broker ${silent.brokerId} does not report its replica`;
  return admission.findFullDisk(move);
}

const isWaiting = (phase: MovePhase): boolean => phase === 'pending' || phase === 'disks-pending';
const bytesOf = ({ size, copies }: Move): number => size * copies.length;
const missingOf = (move: Move, view: ClusterView): number =>
  move.copies.reduce((sum, copy) => sum + view.missingOn(move, copy), 0);
