/**
 * Divides the time of a benchmark among its scenarios. Each scenario gets its share of the time that is still left, so
 * the later ones make up for one that was slow, or use what it has saved. All times are seconds since the start.
 */
export class Schedule {
  readonly #weights: readonly number[];
  readonly #limitSeconds: number;

  /** `limitSeconds` is infinite if every scenario may take as long as it needs. */
  constructor(weights: readonly number[], limitSeconds: number) {
    this.#weights = weights;
    this.#limitSeconds = limitSeconds;
  }

  /** Returns the time by which a scenario that starts now should end. */
  deadlineOf(index: number, nowSeconds: number): number {
    const share = this.#weights[index]! / sum(this.#weights.slice(index));
    return nowSeconds + Math.max(0, this.#limitSeconds - nowSeconds) * share;
  }

  /** Estimates the time left when a scenario starts. Without a limit, it extrapolates from the earlier scenarios. */
  secondsLeft(index: number, nowSeconds: number): number {
    if (Number.isFinite(this.#limitSeconds)) return Math.max(0, this.#limitSeconds - nowSeconds);
    const done = sum(this.#weights.slice(0, index));
    const left = sum(this.#weights.slice(index));
    return done === 0 ? left : (left * nowSeconds) / done;
  }
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
