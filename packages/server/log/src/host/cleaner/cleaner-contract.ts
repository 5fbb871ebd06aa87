/** The calls between the main thread and a cleaner thread, which runs one task at a time. */
import type { CleanedSegment, CleaningOutcome, CleaningTask } from '../../core/cleaner/cleaning-task.ts';

export interface CleanerMethods {
  /** Does nothing. The main thread calls it to find out when the cleaner thread has started. */
  ping(): void;
  clean(task: CleaningTask): Promise<CleaningOutcome>;
  /** Makes the current `clean` return an incomplete outcome. */
  cancel(): void;
}

export interface MainThreadMethods {
  /** Swaps a cleaned segment into the log. Returns false if the cleaning must stop instead. */
  commit(cleaned: CleanedSegment): Promise<boolean>;
}
