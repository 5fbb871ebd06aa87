/**
 * The queue between two stages of a task, in which records wait for their `mapAsync` calls.
 *
 * Everything that a stage does passes through this queue in order: its calls, its records for other branches, its store
 * writes and its changelog records. So the next stage sees what it would see if the calls were synchronous, and no
 * record can overtake one that waits.
 *
 * A *barrier* marks a point at which the earlier stage could be committed, and holds its offsets at that point. The
 * next stage gets the entries up to a barrier only once all their calls have finished. For example:
 *
 *     call 1 (done) | offset 2 | call 2 (done) | offset 3 | call 3 (running) | offset 4 | call 4 (done) | offset 5
 *
 * A commit now has the results of calls 1 and 2, and offset 3. It waits for no call, and nothing of the later records
 * has reached a store or a topic, so no transaction stays open for them.
 */
import type { Progress } from './event-time.ts';
import type { RecordContext } from './stream-record.ts';

/** The part of a stage's context that passes to the next stage with each entry. */
interface StageState {
  recordContext: RecordContext;
  streamTimeMs: number;
  isStarved: boolean;
  isDirty: boolean;
}

/** A stage, as its input sees it. */
export interface Receiver {
  readonly context: StageState;
  endRecord(): void;
  beginAdvance(progress: Progress): void;
}

/** Where a stage gets its records: the task's input topics, or the buffer behind the previous stage. */
export interface StageInput {
  /** Whether the stage has taken everything up to `barrier`, and nothing after it. */
  readonly isAtBarrier: boolean;
  readonly barrier: Barrier;
  /** Passes the next record or entry to the stage. Returns 0 if there is none yet. */
  take(stage: Receiver): number;
}

/** The pending calls of one `mapAsync` processor. */
export interface PendingCalls {
  /** Whether enough calls wait for a free slot. */
  readonly isBusy: boolean;
  /** Whether too many results wait behind a slow call. */
  readonly isFull: boolean;
  readonly deadlineMs: number;
  /** @throws RangeError if the current record has caused as many calls as one record may. */
  checkLimit(): void;
  /** Times out the calls that have taken too long, and starts the retries that are due. */
  checkDeadlines(): void;
  abort(): void;
}

/** How far an input has been processed. */
interface InputPosition {
  readonly topic: string;
  /** The offset of the first record that is not processed, or -1 if it is unknown. */
  readonly offset: number;
  /** See `RecordQueue.timedOffset`. */
  readonly timedOffset: number;
  readonly timeMs: number;
  /** The entries of the input's `SortMark`, if records after `offset` may be processed. */
  readonly mark: Barrier['times'] | undefined;
}

/** A point at which a stage and the stages before it can be committed. */
export interface Barrier {
  readonly inputs: readonly InputPosition[];
  readonly times: readonly (readonly [name: string, timeMs: number])[];
}

interface Entry {
  readonly content: Barrier | ((stage: Receiver) => void);
  readonly call: { readonly isSettled: boolean } | undefined;
  readonly recordContext: RecordContext;
  readonly streamTimeMs: number;
  readonly isStarved: boolean;
  readonly size: number;
}

/** The estimated size at which the earlier stage stops, because too much waits behind a slow call. */
const MAX_SIZE = 16 * 1024 * 1024;
const ENTRY_SIZE = 200;
/** The number of entries after which the earlier stage flushes its caches, so that it can add a barrier. */
const MAX_ENTRIES_PER_BARRIER = 1024;

export class StageBuffer implements StageInput {
  /** The `mapAsync` processors whose calls wait in this queue. */
  readonly calls: PendingCalls[] = [];
  /** The last barrier that the next stage has passed. */
  barrier: Barrier = { inputs: [], times: [] };
  isAtBarrier = true;
  readonly #from: StageState;
  #entries: (Entry | undefined)[] = [];
  #next = 0;
  /** The end of the entries that the next stage may take, and the end of those whose calls have finished. */
  #released = 0;
  #settled = 0;
  #barriers = 0;
  #barriersAdded = 0;
  #sinceBarrier = 0;
  #size = 0;

  constructor(from: StageState) {
    this.#from = from;
  }

  /** How many barriers have been added so far. */
  get barriersAdded(): number {
    return this.#barriersAdded;
  }

  /** The context of the record that the earlier stage is processing. */
  get recordContext(): RecordContext {
    return this.#from.recordContext;
  }

  get isEmpty(): boolean {
    return this.#next === this.#entries.length;
  }

  /** Whether the earlier stage must wait. Without a barrier it has to go on, or the queue would never drain. */
  get isFull(): boolean {
    for (const calls of this.calls) if (calls.isBusy || (calls.isFull && this.#barriers > 0)) return true;
    return this.#size >= MAX_SIZE && this.#barriers > 0;
  }

  get needsBarrier(): boolean {
    return this.#sinceBarrier >= MAX_ENTRIES_PER_BARRIER;
  }

  /** Defers `run` to the next stage, where it runs in the context of the current record. */
  add(run: (stage: Receiver) => void, size = 0, call?: Entry['call']): void {
    this.#from.isDirty = true;
    this.#sinceBarrier++;
    this.#push(run, size, call);
  }

  addBarrier(barrier: Barrier): void {
    this.#barriers++;
    this.#barriersAdded++;
    this.#sinceBarrier = 0;
    this.#push(barrier, 0, undefined);
  }

  take(stage: Receiver): number {
    const entries = this.#entries;
    for (; this.#settled < entries.length && entries[this.#settled]!.call?.isSettled !== false; this.#settled++)
      if (typeof entries[this.#settled]!.content !== 'function') this.#released = this.#settled + 1;
    if (this.#next === this.#released) return 0;

    const { content, recordContext, streamTimeMs, isStarved, size } = this.#shift();
    const { context } = stage;
    this.#size -= size;
    this.isAtBarrier = typeof content !== 'function';
    context.isDirty = true;
    context.recordContext = recordContext;
    context.streamTimeMs = streamTimeMs;
    context.isStarved ||= isStarved;

    if (typeof content === 'function') content(stage);
    else {
      this.barrier = content;
      this.#barriers--;
    }
    return 1;
  }

  #push(content: Entry['content'], contentSize: number, call: Entry['call']): void {
    const { recordContext, streamTimeMs, isStarved } = this.#from;
    const size = ENTRY_SIZE + contentSize;
    this.#size += size;
    this.#entries.push({ content, call, recordContext, streamTimeMs, isStarved, size });
  }

  #shift(): Entry {
    const entry = this.#entries[this.#next]!;
    this.#entries[this.#next++] = undefined;
    if (this.#next >= 1024 && 2 * this.#next >= this.#entries.length) {
      this.#entries = this.#entries.slice(this.#next);
      this.#released -= this.#next;
      this.#settled -= this.#next;
      this.#next = 0;
    }
    return entry;
  }
}
