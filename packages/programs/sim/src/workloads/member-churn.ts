/**
 * Adds, removes and kills members at random.
 */
import type { Simulation } from '../cluster/simulation.ts';

export interface ChurningMember {
  kill(): void;
}

export interface MemberChurnOptions<M extends ChurningMember> {
  /** Maximum number of concurrent members. */
  readonly maxMembers: number;
  /** Longest time between two changes. */
  readonly maxPauseMs: number;
  readonly join: () => M;
  /** Called for a removed member, which must then leave cleanly. */
  readonly leave: (member: M) => void;
}

export class MemberChurn<M extends ChurningMember> {
  /** Current members. */
  readonly members = new Set<M>();
  readonly #simulation: Simulation;
  readonly #options: MemberChurnOptions<M>;
  #isOver = false;

  constructor(simulation: Simulation, options: MemberChurnOptions<M>) {
    this.#simulation = simulation;
    this.#options = options;
  }

  /** Adds the first member and starts the changes. */
  start(): void {
    this.#join();
    this.#change();
  }

  /** Stops the changes, and adds members until there are at least `minimum`. */
  settle(minimum: number): void {
    this.#isOver = true;
    while (this.members.size < minimum) this.#join();
  }

  #change(): void {
    const { clock, random } = this.#simulation;
    const { maxMembers, maxPauseMs, leave } = this.#options;
    clock.after(random.int(maxPauseMs), () => {
      if (this.#isOver) return;
      const member = [...this.members][random.int(maxMembers)];
      if (member === undefined) this.#join();
      else {
        this.members.delete(member);
        if (random.int(2) === 0) member.kill();
        else leave(member);
      }
      this.#change();
    });
  }

  #join(): void {
    this.members.add(this.#options.join());
  }
}
