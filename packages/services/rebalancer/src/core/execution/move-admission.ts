/**
 * Decides whether another move may start in one step of an execution, given the concurrency limits, the throttle and
 * the free disk space.
 *
 * A disk's reported usage does not include the bytes that moves in flight have yet to copy. For example, a disk has 50
 * GiB free below its threshold, and a 40 GiB partition has copied 10 GiB to it so far. 30 GiB are then reserved, so
 * another move of 25 GiB must wait, although 50 GiB look free.
 */

import { freeBytesOn } from '../cluster/snapshot.ts';
import type { ExecutionSettings } from '../execution-settings.ts';
import { formatBytes } from '../format.ts';
import { diskKey } from '../proposal/order.ts';
import { addedBy, type Move } from '../proposal/proposal.ts';
import { Bandwidth, type ForeignRates } from './bandwidth.ts';
import type { ClusterView } from './phase.ts';

export interface ExecutionLimits extends ExecutionSettings {
  readonly diskCapacityThreshold: number;
}

export class MoveAdmission {
  readonly bandwidth: Bandwidth;
  readonly #view: ClusterView;
  readonly #limits: ExecutionLimits;
  readonly #taken = new Map<string, number>();
  readonly #reserved = new Map<string, number>();
  /**
   * For each disk, the bytes that postponed moves will need. Later moves must not take that space, because the moves
   * are only known to fit if they run in the proposal's order.
   */
  readonly #promised = new Map<string, number>();

  constructor(view: ClusterView, limits: ExecutionLimits, foreign: ForeignRates, reachableRate: number) {
    this.bandwidth = new Bandwidth(limits.maxThrottle, foreign, reachableRate);
    this.#view = view;
    this.#limits = limits;
  }

  /** Counts a move in flight against the concurrency limits, and reserves the disk space that it still needs. */
  take(move: Move, isBetweenDisks: boolean): void {
    for (const [limitKey] of this.#limitsFor(move, isBetweenDisks)) add(this.#taken, limitKey, 1);
    if (!isBetweenDisks) this.bandwidth.take(this.#view.demandsOf(move));
    for (const copy of move.copies) add(this.#reserved, diskKey(copy), this.#view.missingOn(move, copy));
  }

  /** Sets aside the disk space for a move that cannot start yet. */
  postpone(move: Move): void {
    for (const copy of move.copies) add(this.#promised, diskKey(copy), this.#view.missingOn(move, copy));
  }

  /**
   * Describes a disk that is too full for the move even if no other move reserves space on it. Returns undefined if the
   * move fits.
   */
  findFullDisk(move: Move): string | undefined {
    const copy = this.#tooFull(move, () => 0);
    const missing = copy && formatBytes(this.#view.missingOn(move, copy));
    return copy && `the disk ${copy.path} of broker ${copy.brokerId} has no room for ${missing}`;
  }

  /** Describes a disk that has filled up to its threshold while a move is still copying to it. */
  findOverfullDisk(move: Move): string | undefined {
    const copy = move.copies.find((one) => {
      const disk = this.#view.diskOf(one);
      const isOverfull = disk !== undefined && freeBytesOn(disk, this.#limits.diskCapacityThreshold) < 0;
      return isOverfull && this.#view.missingOn(move, one) > 0;
    });
    return copy && `the disk ${copy.path} of broker ${copy.brokerId} has filled up`;
  }

  /** Returns whether the move can start now. */
  admits(move: Move, isBetweenDisks: boolean): boolean {
    if (this.#limitsFor(move, isBetweenDisks).some(([limitKey, most]) => (this.#taken.get(limitKey) ?? 0) >= most))
      return false;
    if (!isBetweenDisks && !this.bandwidth.fits(this.#view.demandsOf(move))) return false;
    const claimed = (key: string): number => (this.#reserved.get(key) ?? 0) + (this.#promised.get(key) ?? 0);
    return this.#tooFull(move, claimed) === undefined;
  }

  #tooFull(move: Move, claimed: (key: string) => number): Move['copies'][number] | undefined {
    return this.#view.misplaced(move).find((copy) => {
      const missing = this.#view.missingOn(move, copy);
      const freeBytes = freeBytesOn(this.#view.diskOf(copy)!, this.#limits.diskCapacityThreshold);
      return missing > 0 && missing + claimed(diskKey(copy)) > freeBytes;
    });
  }

  #limitsFor(move: Move, isBetweenDisks: boolean): [string, number][] {
    const { movesPerBroker, movesInCluster, diskMovesPerBroker, leaderMoves } = this.#limits;
    if (isBetweenDisks)
      return this.#view.misplaced(move).map(({ brokerId }) => [`disks ${brokerId}`, diskMovesPerBroker]);
    const added = addedBy(move);
    if (added.length === 0) return [['leaders', leaderMoves]];
    const brokers = [this.#view.partitionOf(move)!.leader, ...added];
    return [['cluster', movesInCluster], ...brokers.map((id): [string, number] => [`broker ${id}`, movesPerBroker])];
  }
}

function add(sums: Map<string, number>, key: string, amount: number): void {
  sums.set(key, (sums.get(key) ?? 0) + amount);
}
