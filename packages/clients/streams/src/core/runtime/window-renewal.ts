/**
 * Writes the windows of a store to its changelog again before the topic's retention deletes them.
 *
 * Windows close by event time, but their changelog expires by the clock, a day after their retention. Suppose that the
 * last order comes on Friday, and the next on Monday. Friday's window is still open then, and only one disk would have
 * it. Windows that close in time are never written again.
 */
import { fieldOfKey, timeAt, timestampOf } from '../formats/fields.ts';
import type { ByteKey } from '../state/byte-store.ts';
import { WindowStore } from '../state/window-store.ts';
import { NO_HEADERS } from '../task/stream-record.ts';
import type { LoggedStore } from './logged-store.ts';

/** How long before their deletion the windows are renewed, unless that is more than half of the retention. */
const MARGIN_MS = 12 * 3_600_000;
const MIN_INTERVAL_MS = 500;
/** The limits of what one commit renews. */
const PAGE_LENGTH = 4096;
const PAGE_SIZE = 4 * 1024 * 1024;
const NEVER = Number.POSITIVE_INFINITY;

export class WindowRenewal {
  /** When the last complete renewal began, or -1. */
  renewedAtMs: number;
  /** When `prepare` must be called, even if the task has nothing else to commit. */
  dueAtMs = 0;
  readonly #store: WindowStore;
  readonly #retentionMs: number;
  #running: { readonly sinceMs: number; readonly end: ByteKey; cursor: ByteKey } | undefined;

  constructor({ plan, bytes, partition, retentionMs, send }: LoggedStore, renewedAtMs: number) {
    this.renewedAtMs = renewedAtMs;
    this.#retentionMs = retentionMs;
    this.#store = new WindowStore(plan, bytes, (id, value, timestamp, headers = NO_HEADERS) =>
      send({
        topic: plan.changelog!,
        partition,
        partitionKey: undefined,
        key: fieldOfKey(id),
        value,
        headers,
        timestamp,
      }),
    );
    // Restoring a renewed window must not expire the older ones that a watermark holds open.
    this.#store.users.push({ limitMs: Number.NEGATIVE_INFINITY });
    this.#schedule();
  }

  /** Whether retention may have deleted windows that are still open. Call it before the task processes a record. */
  mayHaveExpired(nowMs: number): boolean {
    const { observedMs, plan } = this.#store;
    const openFromMs = observedMs - ('retentionMs' in plan.layout ? plan.layout.retentionMs : 0);
    return Math.max(openFromMs, this.renewedAtMs) + this.#retentionMs < nowMs;
  }

  /** Call this at each commit. Returns true if there is a page to send. */
  prepare(nowMs: number): boolean {
    if (this.#running !== undefined) return true;
    if (this.#retentionMs === NEVER || (nowMs < this.dueAtMs && this.dueAtMs !== NEVER)) return false;
    this.#schedule();
    if (nowMs < this.dueAtMs) {
      // A window that is added later may be older, but its record is in a segment of that time.
      if (this.dueAtMs !== NEVER) this.dueAtMs = Math.min(this.dueAtMs, nowMs + this.#intervalMs);
      return false;
    }

    const [last] = this.#store.bytes.range('t', 'u', true, 1);
    this.#running = { sinceMs: Math.floor(nowMs), end: `${last![0]}\0`, cursor: 't' };
    return true;
  }

  /** The record caches must be empty. They send no tombstone for a window that they have never sent. */
  sendPage(): void {
    const store = this.#store;
    const running = this.#running!;
    const page = store.bytes.range(running.cursor, running.end, false, PAGE_LENGTH);
    let size = 0;
    for (const entry of page) {
      if (size >= PAGE_SIZE) return;
      const [id, timestamped] = store.resolve(entry);
      if (timestamped !== undefined) store.log(id, timestamped, timestampOf(timestamped));
      size += id.length + (timestamped?.length ?? 0);
      running.cursor = `${entry[0]}\0`;
    }

    if (page.length === PAGE_LENGTH) return;
    this.renewedAtMs = running.sinceMs;
    this.#running = undefined;
    this.#schedule();
  }

  get #intervalMs(): number {
    return Math.max(this.#retentionMs - MARGIN_MS, this.#retentionMs / 2, MIN_INTERVAL_MS);
  }

  #schedule(): void {
    const [first] = this.#store.bytes.range('t', 'u', false, 1);
    this.dueAtMs = first === undefined ? NEVER : Math.max(timeAt(first[0], 1), this.renewedAtMs) + this.#intervalMs;
  }
}
