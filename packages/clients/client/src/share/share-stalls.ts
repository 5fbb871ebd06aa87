/** Detects and reports stalls of a share consumer. */
import type { ClientContext } from '../cluster/client-context.ts';
import { type Stall, StallWatch } from '../core/consumer/stall-watch.ts';
import type { AnyShareRecord } from '../core/share/share-session.ts';
import { StallTelemetry } from '../telemetry/stall-telemetry.ts';

/** The default of the broker's `group.share.session.timeout.ms`. Members are not told the actual value. */
const SESSION_TIMEOUT_MS = 45_000;

export interface ShareStallConfig {
  readonly groupId: string;
  readonly maxPollIntervalMs: number;
  readonly fetchMaxWaitMs: number;
  readonly onStalled?: ((stall: Stall) => void) | undefined;
}

export interface ShareProgress {
  /** Whether there are fetched records that the application has not read yet. */
  readonly hasUnread: boolean;
  /** Whether the consumer wants to fetch records, even if it cannot yet because the partition leaders are unknown. */
  readonly wantsRecords: boolean;
  /** When the last fetch succeeded, or -Infinity before the first. */
  readonly lastFetchMs: number;
  /** When the last heartbeat succeeded, or undefined before the first. */
  readonly lastHeartbeatMs: number | undefined;
}

export class ShareStalls {
  readonly #context: ClientContext;
  readonly #config: ShareStallConfig;
  readonly #watch: StallWatch;
  readonly #telemetry: StallTelemetry;
  /**
   * Maps each record that the application is working on to the time when the application received it. The oldest record
   * comes first.
   */
  readonly #inHand = new Map<AnyShareRecord, number>();
  #startedMs: number | undefined;
  #unreadSinceMs: number | undefined;
  #wantsSinceMs: number | undefined;

  constructor(context: ClientContext, config: ShareStallConfig) {
    this.#context = context;
    this.#config = config;
    this.#telemetry = new StallTelemetry(context, config.groupId);
    this.#watch = new StallWatch({
      handlerMs: config.maxPollIntervalMs,
      heartbeatMs: SESSION_TIMEOUT_MS,
      fetchMs: 2 * context.settings.requestTimeoutMs + config.fetchMaxWaitMs,
    });
  }

  onTaken(record: AnyShareRecord): void {
    this.#inHand.set(record, this.#context.clock.monotonicMs());
    this.#unreadSinceMs = undefined;
  }

  onFinished(record: AnyShareRecord): void {
    this.#inHand.delete(record);
  }

  /** Reports new stalls. Returns the time at which to call `step` again. */
  step({ hasUnread, wantsRecords, lastFetchMs, lastHeartbeatMs }: ShareProgress, nowMs: number): number {
    const [oldestMs] = this.#inHand.values();
    this.#startedMs ??= nowMs;
    this.#unreadSinceMs = hasUnread && oldestMs === undefined ? (this.#unreadSinceMs ?? nowMs) : undefined;
    this.#wantsSinceMs = wantsRecords ? Math.max(this.#wantsSinceMs ?? nowMs, lastFetchMs) : undefined;
    this.#watch.set('handler', oldestMs ?? this.#unreadSinceMs);
    this.#watch.set('heartbeat', lastHeartbeatMs ?? this.#startedMs);
    this.#watch.set('fetch', this.#wantsSinceMs);
    for (const stall of this.#watch.report(nowMs)) {
      this.#telemetry.report(stall);
      this.#config.onStalled?.(stall);
    }
    return this.#watch.nextMs;
  }

  current(): Stall[] {
    return this.#watch.current(this.#context.clock.monotonicMs());
  }
}
