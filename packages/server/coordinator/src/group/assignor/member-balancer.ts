/**
 * Picks the members that receive and give up the next partition, so that the subscribers of a topic converge to the
 * same load.
 *
 * ```
 *              ^          most loaded: expands leftwards
 *   partitions |          [##<-   ]##   excluded: nothing to give up
 *              |        ##[#######]##
 *              | [...->  ]##[#######]##
 *              | [#######]##[#######]##
 *              +-----------------------> members
 *                least loaded: expands rightwards
 * ```
 * The balancer sorts the members by their number of partitions, and tracks two ranges of that list: the least loaded
 * members and the most loaded members. All members of a range start with the same number of partitions, which is the
 * range's level. The members are balanced once the two levels differ by at most one, even if other members lie between
 * the ranges. Source: UniformHeterogeneousAssignmentBuilder.MemberAssignmentBalancer.
 */

/** Balances the subscribers of one topic at a time. Call `initialize` before each topic. */
export class MemberBalancer {
  /** The number of partitions of each member. The caller updates this array between calls to the balancer. */
  readonly #sizes: readonly number[];
  #sorted: number[] = [];
  #leastEnd = 0;
  #leastLevel = 0;
  #nextLeast = 0;
  #mostStart = 0;
  #mostEnd = 0;
  #mostLevel = 0;
  #nextMost = 0;

  constructor(sizes: readonly number[]) {
    this.#sizes = sizes;
  }

  /**
   * Starts balancing `members`, which must not be empty; returns the difference between the highest and the lowest
   * load.
   */
  initialize(members: readonly number[]): number {
    const sizes = this.#sizes;
    this.#sorted = [...members].sort((a, b) => sizes[a]! - sizes[b]! || a - b);
    const least = sizes[this.#sorted[0]!]!;
    const most = sizes[this.#sorted.at(-1)!]!;
    this.#leastEnd = 0;
    this.#leastLevel = least - 1;
    this.#nextLeast = 0;
    this.#mostStart = this.#sorted.length;
    this.#mostEnd = this.#sorted.length;
    this.#mostLevel = most + 1;
    this.#nextMost = this.#sorted.length - 1;
    return most - least;
  }

  /** Returns the member that receives the next partition, and counts that partition as received. */
  nextLeastLoaded(): number {
    if (this.#nextLeast >= this.#leastEnd) {
      this.#leastLevel++;
      while (this.#leastEnd < this.#sorted.length && this.#sizeAt(this.#leastEnd) === this.#leastLevel)
        this.#leastEnd++;
      this.#nextLeast = 0;
    }
    return this.#sorted[this.#nextLeast++]!;
  }

  /**
   * Returns the member that gives up the next partition, and counts that partition as given up. Returns -1 if no member
   * has a partition to give up.
   */
  nextMostLoaded(): number {
    if (this.#nextMost < this.#mostStart) {
      // The range of the most loaded members is empty if all of its members were excluded.
      if (this.#mostEnd <= this.#mostStart && this.#mostStart > 0) this.#mostLevel = this.#sizeAt(this.#mostStart - 1);
      else this.#mostLevel--;
      while (this.#mostStart > 0 && this.#sizeAt(this.#mostStart - 1) === this.#mostLevel) this.#mostStart--;
      this.#nextMost = this.#mostEnd - 1;
    }
    return this.#nextMost < 0 ? -1 : this.#sorted[this.#nextMost--]!;
  }

  /** Excludes the member that `nextMostLoaded` has just returned, because it has nothing to give up. */
  excludeMostLoaded(): void {
    const at = this.#nextMost + 1;
    const last = --this.#mostEnd;
    const excluded = this.#sorted[at]!;
    this.#sorted[at] = this.#sorted[last]!;
    this.#sorted[last] = excluded;
  }

  get isBalanced(): boolean {
    return this.#mostLevel - this.#leastLevel <= 1;
  }

  #sizeAt(index: number): number {
    return this.#sizes[this.#sorted[index]!]!;
  }
}
