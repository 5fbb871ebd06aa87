/**
 * The logs by name. Also counts the logs in each log directory, because a new log goes to the directory with the fewest
 * logs.
 */
import type { PartitionLog } from '../core/partition-log.ts';

export class LogTable {
  readonly #byName = new Map<string, PartitionLog>();
  readonly #countByDirectory = new Map<string, number>();

  get(name: string): PartitionLog | undefined {
    return this.#byName.get(name);
  }

  /** Adds a log, replacing the one with the same name. */
  set(name: string, log: PartitionLog): void {
    this.delete(name);
    this.#byName.set(name, log);
    this.#count(log, 1);
  }

  /** Removes a log. Returns false if no log has this name. */
  delete(name: string): boolean {
    const log = this.#byName.get(name);
    if (log !== undefined) this.#count(log, -1);
    return this.#byName.delete(name);
  }

  values(): IterableIterator<PartitionLog> {
    return this.#byName.values();
  }

  /** Returns the number of logs in a log directory. */
  countIn(logDir: string): number {
    return this.#countByDirectory.get(logDir) ?? 0;
  }

  #count({ logDir }: PartitionLog, by: number): void {
    this.#countByDirectory.set(logDir, this.countIn(logDir) + by);
  }
}
