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
 * - If broker 4 has come back in the rack of broker 1, the move does not start.
 */
import { partitionName, type Steps } from '@skarab/base';
import type { BrokerLocation } from '../cluster/racks.ts';
import { type ClusterSnapshot, freeBytesOn, sizeOf } from '../cluster/snapshot.ts';
import { addedBy, type Move, type ReplicaDisk } from '../proposal/proposal.ts';
import { type ForeignRates, NO_FOREIGN_RATES } from './bandwidth.ts';
import { type ExecutionLimits, MoveAdmission } from './move-admission.ts';
import { ClusterView, type MovePhase } from './phase.ts';
import { findRackRegression, isRackChecked } from './rack-check.ts';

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
  /** The cancelled moves whose partitions must get their old replica order back. */
  readonly reorders: Move[];
  readonly elections: Move[];
  /** How many bytes per second newly produced records use up of the throttle where that rate is highest. */
  producerRate: number;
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

/** `cancelled` means that the partition is back on its old replicas and in their order, after a cancellation. */
type TrackedPhase = MovePhase | 'cancelled';

type MoveResult = 'done' | 'obsolete' | 'failed' | 'cancelled';

/**
 * What the execution tracks about an unfinished move. It is only kept in memory, and can be rebuilt from the cluster
 * after a restart.
 */
interface MoveState {
  isRequested?: boolean;
  /** The partition's size when the move was requested. */
  size?: number;
  /** Whether the controller has accepted the move's reassignment. */
  isStarted?: boolean;
  /**
   * When the partition was first seen with unexpected replicas. The cause may be stale metadata, so the move fails only
   * if the replicas stay unexpected.
   */
  unexpectedSinceMs?: number | undefined;
  outageMs?: number | undefined;
  leastMissing?: number;
  phase?: TrackedPhase;
  /** Whether a cancellation may have been sent. */
  isCancelling?: boolean;
  /** Whether the move waits for a new start after its cancellation. */
  isDeferred?: boolean;
  /** Since when the other moves and the producers have left this move too little of the throttle. */
  starvedSinceMs?: number | undefined;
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
  readonly isOutrun: boolean;
}

/** How many upcoming moves each snapshot covers, in addition to the maximum number in flight. */
const LOOKAHEAD = 1000;
/** How long the metadata of a broker may lag behind the controller. */
const STALE_METADATA_MS = 5000;
/** A move in flight is starved below this headroom. It is less than a start needs, so that moves do not flap. */
const STARVING_HEADROOM = 1.3;
const MAX_NOTES = 100;
const MOVES_PER_STEP = 128;

export class Execution {
  /** One sentence for each move that has failed or become obsolete, up to `MAX_NOTES`. */
  readonly notes: string[] = [];
  /** The limits can be replaced between two steps. */
  limits: ExecutionLimits;
  /** A sentence about the first move that the latest step has found blocked. */
  blocked: string | undefined;
  readonly #brokers: readonly BrokerLocation[];
  readonly #open: Map<Move, MoveState>;
  readonly #counts = { done: 0, obsolete: 0, failed: 0, cancelled: 0 };
  readonly #moves: number;
  #bytes: number;
  #settledBytes = 0;
  #inFlightBytes = 0;
  #inFlight = 0;
  #progressMs: number;
  /** The rate that busy moves can really share. A slow network or disk can make it less than the throttle. */
  #reachableRate = Number.POSITIVE_INFINITY;
  #producerRate = 0;
  #isStopping = false;
  /**
   * Whether the next step checks all moves. The first step does, because a previous rebalancer may have started any of
   * them.
   */
  #watchesAll = true;

  /** `brokers` are those of the proposal. */
  constructor(moves: readonly Move[], limits: ExecutionLimits, nowMs: number, brokers: readonly BrokerLocation[] = []) {
    this.#brokers = brokers;
    this.limits = limits;
    this.#open = new Map(moves.map((move) => [move, {}]));
    this.#moves = moves.length;
    this.#bytes = moves.reduce((sum, move) => sum + bytesOf(move), 0);
    this.#progressMs = nowMs;
  }

  get isOver(): boolean {
    return this.#open.size === 0;
  }

  get isStopping(): boolean {
    return this.#isStopping;
  }

  get progress(): Progress {
    const copiedBytes = Math.min(this.#bytes, this.#settledBytes + this.#inFlightBytes);
    return { moves: this.#moves, ...this.#counts, inFlight: this.#inFlight, bytes: this.#bytes, copiedBytes };
  }

  /** Returns the moves whose partitions the next snapshot must include. */
  watched(): Move[] {
    const count = this.#watchesAll || this.#isStopping ? this.#open.size : this.limits.movesInCluster + LOOKAHEAD;
    return this.#open.keys().take(count).toArray();
  }

  /** Starts no further moves, and cancels those in flight. */
  stop(): void {
    this.#isStopping = true;
  }

  /**
   * Decides the next requests. `moves` must come from `watched`, and `snapshot` must have been read after that call.
   * Code path: rebalance, step 4 — reads each move's progress from a new snapshot, and starts the moves that have disk
   * space and enough in-sync replicas, and keep their rack spread.
   */
  *step(
    moves: readonly Move[],
    snapshot: ClusterSnapshot,
    nowMs: number,
    foreign: ForeignRates = NO_FOREIGN_RATES,
  ): Steps<ExecutionStep> {
    const view = new ClusterView(snapshot, this.#brokers);
    const step = {
      copying: [],
      hasDiskMoves: false,
      placements: [],
      reverted: [],
      reassignments: [],
      cancellations: [],
      reorders: [],
      elections: [],
      producerRate: 0,
    };

    const phases: [Move, TrackedPhase][] = [];
    for (const move of moves) {
      phases.push([move, this.#observe(move, view, nowMs)]);
      if (phases.length % MOVES_PER_STEP === 0) yield;
    }

    const isStalled = nowMs - this.#progressMs >= this.limits.stallMs;
    // If the producers outrun the moves although the throttle should suffice, try half as many moves.
    const isOutrun =
      nowMs - this.#progressMs >= this.limits.stallMs / 3 && this.#producerRate * 20 >= this.limits.maxThrottle;
    if (isOutrun) this.#reachableRate = Math.min(this.#reachableRate, this.#producerRate * 0.75);
    const admission = new MoveAdmission(view, this.limits, foreign, this.#reachableRate);
    const context: StepContext = { view, admission, step, nowMs, isStalled, isOutrun };
    this.blocked = undefined;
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
    step.producerRate = admission.bandwidth.highestUse;
    this.#producerRate = step.producerRate;
    return step;
  }

  /** Returns the reassignment requests of a step that are still right. `snapshot` needs disks, but no logs. */
  recheck(step: ExecutionStep, snapshot: ClusterSnapshot) {
    const view = new ClusterView(snapshot);
    const hasRoom = (move: Move): boolean =>
      move.copies.every((copy) => {
        const disk = view.diskOf(copy);
        const size = this.#open.get(move)?.size ?? 0;
        return disk !== undefined && (size === 0 || freeBytesOn(disk, this.limits.diskCapacityThreshold) >= size);
      });
    const starting = this.#isStopping ? [] : step.reassignments.filter(hasRoom);
    return {
      reassignments: starting.filter((move) => view.phaseOf(move) === 'pending' && view.mayStart(move)),
      cancellations: step.cancellations.filter((move) => view.phaseOf(move) === 'reassigning' && view.mayCancel(move)),
      reorders: step.reorders.filter((move) => view.phaseOf(move) === 'reordered'),
    };
  }

  onReassigned(move: Move): void {
    const moveState = this.#open.get(move);
    if (moveState !== undefined) moveState.isStarted = true;
  }

  onCancelled(move: Move): void {
    const { failure, isDeferred } = this.#open.get(move) ?? {};
    if (isDeferred && failure === undefined && !this.#isStopping) this.#open.set(move, {});
    else this.#settle(move, failure === undefined ? 'cancelled' : 'failed', failure);
  }

  /** Fails a move because the cluster has rejected one of its requests with a non-retriable error. */
  onRejected(move: Move, message: string): void {
    this.#settle(move, 'failed', message);
  }

  /**
   * Returns the move's phase, and records when the move last made progress. The phase `changed` may only be due to
   * stale metadata, so it is tolerated for a while.
   */
  #observe(move: Move, view: ClusterView, nowMs: number): TrackedPhase {
    const moveState = this.#open.get(move)!;
    const phase = this.#interpret(view.phaseOf(move), moveState);
    moveState.unexpectedSinceMs = phase === 'changed' ? (moveState.unexpectedSinceMs ?? nowMs) : undefined;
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

  /** Decides who is responsible if a partition has its old replicas: this execution, or another tool. */
  #interpret(phase: MovePhase, moveState: MoveState): TrackedPhase {
    if (phase !== 'pending' && phase !== 'reordered') return phase;
    // A rebalancer that has crashed between a cancellation and the reordering leaves this state.
    if (phase === 'reordered' && moveState.phase === undefined)
      Object.assign(moveState, { isCancelling: true, isDeferred: true });
    if (moveState.isCancelling || (moveState.isStarted && this.#isStopping))
      return phase === 'pending' ? 'cancelled' : phase;
    return phase === 'reordered' || moveState.isStarted ? 'changed' : phase;
  }

  #follow(move: Move, phase: TrackedPhase, context: StepContext): void {
    const { view, admission, step, nowMs } = context;
    const moveState = this.#open.get(move)!;
    if (phase === 'done') this.#settle(move, 'done');
    else if (phase === 'cancelled') this.onCancelled(move);
    else if (phase === 'reordered') step.reorders.push(move);
    else if (phase === 'deleted') this.#settle(move, 'obsolete', 'its topic was deleted');
    else if (phase === 'taken-over') this.#settle(move, 'failed', 'another tool is reassigning it');
    else if (phase === 'changed' && nowMs - moveState.unexpectedSinceMs! >= STALE_METADATA_MS)
      this.#settle(move, 'failed', `another tool has assigned it to ${view.partitionOf(move)!.replicas.join(',')}`);
    else if (phase === 'electing') this.#elect(move, context);
    else {
      const isStarved = phase === 'reassigning' && !admission.bandwidth.fits(view.demandsOf(move), STARVING_HEADROOM);
      moveState.starvedSinceMs = isStarved ? (moveState.starvedSinceMs ?? nowMs) : undefined;
      this.#inFlight++;
      this.#inFlightBytes += Math.max(0, bytesOf(move) - missingOf(move, view));
      admission.take(move, phase === 'moving-disks');
      if (phase === 'moving-disks') step.hasDiskMoves = true;
      else if (addedBy(move).length > 0) step.copying.push(move);
      if (phase !== 'changed') this.#cancelIfNeeded(move, phase === 'moving-disks', context);
    }
  }

  #cancelIfNeeded(move: Move, isBetweenDisks: boolean, context: StepContext): void {
    const { view, admission, step, isStalled, nowMs } = context;
    const moveState = this.#open.get(move)!;
    const tooLow = isBetweenDisks ? undefined : admission.bandwidth.findTooLow(view.demandsOf(move));
    if (tooLow !== undefined) this.blocked ??= `${partitionName(move)} cannot catch up: ${tooLow}.`;
    const stall = isStalled ? (tooLow ?? 'it has made no progress') : undefined;
    const failure = this.#lastingOutage(move, context) ?? admission.findOverfullDisk(move) ?? stall;

    // If the producers' rate has risen or the throttle was lowered, take some moves back, so that the others can end.
    const { starvedSinceMs } = moveState;
    const isDeferred =
      starvedSinceMs !== undefined && (context.isOutrun || nowMs - starvedSinceMs >= this.limits.stallMs / 4);
    if (failure === undefined && !isDeferred && !this.#isStopping) return;
    if (failure !== undefined) moveState.failure = failure;
    moveState.isDeferred = isDeferred;

    if (isBetweenDisks) {
      // A broker deletes its future replica when it is told to keep the replica in its current log directory.
      for (const { brokerId } of view.misplaced(move)) {
        const path = view.pathOf(view.partitionOf(move)!, brokerId);
        if (path !== undefined) step.placements.push([move, { brokerId, path }]);
      }
      step.reverted.push(move);
    } else if (view.mayCancel(move)) {
      moveState.isCancelling = true;
      step.cancellations.push(move);
      if (isDeferred && failure === undefined) this.#restartProgress(nowMs);
    } else if (isStalled)
      this.#settle(
        move,
        'failed',
        `${failure}; its reassignment goes on, because too few of the old replicas are in sync`,
      );
  }

  /** Gives the moves that remain in flight a new start, because they have fallen behind while they were starved. */
  #restartProgress(nowMs: number): void {
    if (this.#progressMs === nowMs) return;
    this.#progressMs = nowMs;
    for (const moveState of this.#open.values()) moveState.leastMissing = Number.POSITIVE_INFINITY;
  }

  #elect(move: Move, context: StepContext): void {
    const { view, admission, step, isStalled } = context;
    const failure =
      this.#lastingOutage(move, context) ?? (isStalled ? `broker ${move.leader} cannot lead it` : undefined);
    this.#inFlightBytes += bytesOf(move);
    const effect = 'has its new replicas, but not its new leader';
    if (failure !== undefined) this.#settle(move, 'failed', failure, effect);
    else if (!view.partitionOf(move)!.isr.includes(move.leader)) {
      if (this.#isStopping) this.#settle(move, 'cancelled', `broker ${move.leader} is not in sync`, effect);
    } else if (step.elections.length < this.limits.leaderMoves) {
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
      const obstacle = findBlocker(move, isBetweenDisks, context, this.limits) ?? ignored;
      if (obstacle !== undefined) this.blocked ??= `${partitionName(move)} is waiting: ${obstacle}.`;
      if (obstacle !== undefined && isStalled) this.#settle(move, 'failed', obstacle);
      else if (obstacle !== undefined || !admission.admits(move, isBetweenDisks)) admission.postpone(move);
      else this.#start(move, isBetweenDisks, context);
    }
  }

  #start(move: Move, isBetweenDisks: boolean, { view, admission, step }: StepContext): void {
    Object.assign(this.#open.get(move)!, { isRequested: true, size: sizeOf(view.partitionOf(move)!) });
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
    return outage !== undefined && nowMs - moveState.outageMs! >= this.limits.deadBrokerMs ? outage : undefined;
  }

  #settle(move: Move, outcome: MoveResult, note?: string, effect = 'was not moved'): void {
    if (!this.#open.delete(move)) return;
    this.#counts[outcome]++;
    if (outcome === 'done') this.#reachableRate *= 1.25;
    if (outcome === 'done') this.#settledBytes += bytesOf(move);
    else this.#bytes -= bytesOf(move);
    if (note !== undefined && this.notes.length < MAX_NOTES)
      this.notes.push(`${partitionName(move)} ${effect}: ${note}.`);
  }
}

/** Returns why a move could not start even if no other move were in flight, or undefined if it could. */
function findBlocker(
  move: Move,
  isBetweenDisks: boolean,
  { view, admission }: StepContext,
  limits: ExecutionLimits,
): string | undefined {
  const state = view.partitionOf(move)!;
  if (!isBetweenDisks && !view.mayStart(move)) return 'it would have too few replicas in sync';
  const regression = isRackChecked(move, limits) ? findRackRegression(move, view.racks) : undefined;
  if (!isBetweenDisks && regression !== undefined) return regression;
  const cordoned = view.misplaced(move).find((copy) => view.diskOf(copy)!.isCordoned);
  if (cordoned !== undefined) return `the disk ${cordoned.path} of broker ${cordoned.brokerId} is cordoned`;
  const silent = view.misplaced(move).find(({ brokerId }) => view.pathOf(state, brokerId) === undefined);
  if (isBetweenDisks && silent !== undefined) return `broker ${silent.brokerId} does not report its replica`;
  const demands = isBetweenDisks ? [] : view.demandsOf(move);
  const { bandwidth } = admission;
  return admission.findFullDisk(move) ?? bandwidth.findTooLow(demands) ?? bandwidth.findTooHigh(demands);
}

const isWaiting = (phase: TrackedPhase): boolean => phase === 'pending' || phase === 'disks-pending';
const bytesOf = ({ size, copies }: Move): number => size * copies.length;
const missingOf = (move: Move, view: ClusterView): number =>
  move.copies.reduce((sum, copy) => sum + view.missingOn(move, copy), 0);
