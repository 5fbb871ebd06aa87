/**
 * Drives one coordinator. The driver feeds it inputs: requests, leader elections, commits and the current time. It then
 * executes the effects that the coordinator returns, such as appending to the log or responding to a request.
 *
 * Coordinators are synchronous, so the driver owns all their promises and timers. All effects of an input are executed
 * before the next input.
 * Source: org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime.
 */
import { type Clock, type Logger, stackOf, type Timer } from '@skarab/base';
import type { AppendEffect, AppendMarkerEffect, LoadEffect, RuntimeEffect } from '@skarab/coordinator';
import type { VerificationGuard } from '@skarab/log';
import { ErrorCode } from '@skarab/protocol';
import { buildBatch, type CompressionType } from '@skarab/records';
import { Summary } from '@skarab/telemetry';
import type { AppendedBatch, CoordinatorLog } from './coordinator-log.ts';
import { buildMarkerBatch } from './transaction-markers.ts';

interface AnyEffect {
  readonly type: string;
}

/** An effect that tells the driver to respond to the pending request that has this token. */
interface RespondEffect {
  readonly type: 'respond';
  readonly token: number;
  readonly response: unknown;
}

/**
 * The methods that the driver calls on a coordinator. `E` is the type of the effects that are specific to this
 * coordinator.
 */
export interface DrivenCoordinator<E extends AnyEffect> {
  onElected(partition: number, leaderEpoch: number): void;
  onResigned(partition: number, leaderEpoch: number | null, nowMs: number): void;
  onAppended(partition: number, appendId: number, nextOffset: number, nowMs: number): void;
  onAppendFailed(partition: number, appendId: number, error: ErrorCode, nowMs: number): void;
  onCommitted(partition: number, highWatermark: number, nowMs: number): void;
  onTimer(nowMs: number): void;
  onClockJump(byMs: number): void;
  nextDeadlineMs(): number | null;
  shutdown(nowMs: number): void;
  takeEffects(): readonly (RuntimeEffect | RespondEffect | E)[];
}

interface CoordinatorDriverOptions<E extends AnyEffect> {
  readonly coordinator: DrivenCoordinator<E>;
  readonly log: CoordinatorLog;
  /** The coordinator's name in log messages. */
  readonly name: string;
  readonly compression: CompressionType;
  /** Executes an effect that is specific to this coordinator. */
  readonly execute: (effect: E) => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * The smallest change of the wall clock, relative to the monotonic clock, that counts as a jump. Smaller changes are
 * ordinary clock corrections.
 */
const MIN_JUMP_MS = 1000;

export class CoordinatorDriver<E extends AnyEffect> {
  /** How long it took to load each partition, in milliseconds. */
  readonly loadMs = new Summary();
  readonly #options: CoordinatorDriverOptions<E>;
  /** Maps the token of each pending request to the function that resolves its promise. */
  readonly #pending = new Map<number, (response: never) => void>();
  #lastToken = 0;
  #timer: Timer | undefined;
  #timerDeadlineMs = Number.POSITIVE_INFINITY;
  /** The wall-clock time minus the monotonic time, as measured when the wall clock last jumped. */
  #clockOffsetMs: number;
  #isDraining = false;
  #isStopped = false;

  constructor(options: CoordinatorDriverOptions<E>) {
    this.#options = options;
    this.#clockOffsetMs = options.clock.nowMs() - options.clock.monotonicMs();
  }

  /**
   * Submits a request to the coordinator under a new token, and resolves with the response that the coordinator gives
   * for that token. Rejects if `submit` throws.
   */
  request<R>(submit: (token: number, nowMs: number) => void): Promise<R> {
    const token = ++this.#lastToken;
    return new Promise((resolve, reject) => {
      this.#pending.set(token, resolve as (response: never) => void);
      this.apply((nowMs) => {
        try {
          submit(token, nowMs);
        } catch (error) {
          this.#pending.delete(token);
          reject(error);
        }
      });
    });
  }

  /** Resolves the request with this token. */
  respond(token: number, response: unknown): void {
    const resolve = this.#pending.get(token);
    this.#pending.delete(token);
    resolve?.(response as never);
  }

  /**
   * Applies an input other than a request, and executes the resulting effects. Errors are logged, because the callers
   * cannot handle them.
   */
  apply(input: (nowMs: number) => void): void {
    this.#try('input', () => input(this.#now()));
    this.#drain();
  }

  /** Logs errors, so that one failed input or effect does not affect the others. */
  #try(what: string, run: () => void): void {
    try {
      run();
    } catch (error) {
      const { logger, name } = this.#options;
      logger.error({ error: stackOf(error) }, `${name}: ${what} failed`);
    }
  }

  /** Called when this broker becomes the leader of a partition of the coordinator's topic. */
  onElected(partition: number, leaderEpoch: number): void {
    if (this.#isStopped) return;
    this.apply(() => this.#options.coordinator.onElected(partition, leaderEpoch));
  }

  /** Called when this broker is no longer the leader of a partition. */
  onResigned(partition: number, leaderEpoch: number | null): void {
    this.apply((nowMs) => this.#options.coordinator.onResigned(partition, leaderEpoch, nowMs));
  }

  /** Called when the high watermark of a partition advances. */
  onCommitted(partition: number, highWatermark: number): void {
    this.apply((nowMs) => this.#options.coordinator.onCommitted(partition, highWatermark, nowMs));
  }

  /**
   * Shuts the coordinator down, which completes all pending requests. Later requests get an error response from the
   * coordinator.
   */
  stop(): void {
    if (this.#isStopped) return;
    this.apply((nowMs) => this.#options.coordinator.shutdown(nowMs));
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  /**
   * Returns the wall-clock time, which coordinators need for the timestamps in their records. If the wall clock has
   * jumped, first notifies the coordinator, which shifts its deadlines by the size of the jump.
   */
  #now(): number {
    const { clock, coordinator } = this.#options;
    const nowMs = clock.nowMs();
    const clockOffsetMs = nowMs - clock.monotonicMs();
    const jumpMs = Math.round(clockOffsetMs - this.#clockOffsetMs);
    if (Math.abs(jumpMs) < MIN_JUMP_MS) return nowMs;
    this.#clockOffsetMs = clockOffsetMs;
    this.#timerDeadlineMs += jumpMs;
    coordinator.onClockJump(jumpMs);
    return nowMs;
  }

  /** Executes the coordinator's queued effects until the queue is empty, including effects that are added meanwhile. */
  #drain(): void {
    if (this.#isDraining) return;
    this.#isDraining = true;
    const { coordinator } = this.#options;
    for (let effects = coordinator.takeEffects(); effects.length > 0; effects = coordinator.takeEffects()) {
      for (const effect of effects) this.#try(`effect '${effect.type}'`, () => this.#execute(effect));
    }
    this.#isDraining = false;
    this.#armTimer();
  }

  #execute(effect: RuntimeEffect | RespondEffect | E): void {
    if (isAppend(effect)) this.#append(effect);
    else if (isLoad(effect)) void this.#load(effect);
    else if (isResponse(effect)) this.respond(effect.token, effect.response);
    else this.#options.execute(effect as E);
  }

  /** Code path: group-heartbeat, step 7 — appends the batch to the partition, which replicates it like any other. */
  #append(effect: AppendEffect | AppendMarkerEffect): void {
    const { coordinator, log, logger, name } = this.#options;
    const { partition, leaderEpoch, appendId } = effect;
    let result: { readonly nextOffset: number } | { readonly errorCode: ErrorCode };
    try {
      const batch = effect.type === 'append' ? this.#batchOf(effect) : this.#markerOf(effect);
      result = log.append(partition, leaderEpoch, batch);
    } catch (error) {
      logger.error({ partition, error: stackOf(error) }, `${name} cannot append records`);
      result = { errorCode: ErrorCode.UNKNOWN_SERVER_ERROR };
    }
    if ('nextOffset' in result) coordinator.onAppended(partition, appendId, result.nextOffset, this.#now());
    else coordinator.onAppendFailed(partition, appendId, result.errorCode, this.#now());
  }

  #batchOf({ records, leaderEpoch, producer }: AppendEffect): AppendedBatch {
    const { compression } = this.#options;
    const options = { records, compression, partitionLeaderEpoch: leaderEpoch };
    if (producer === null) return { bytes: buildBatch(options) };
    const { producerId, producerEpoch, verificationGuard } = producer;
    const bytes = buildBatch({ ...options, producerId, producerEpoch, isTransactional: true });
    return verificationGuard === null
      ? { bytes }
      : { bytes, verificationGuard: verificationGuard as VerificationGuard };
  }

  #markerOf({ end, leaderEpoch }: AppendMarkerEffect): AppendedBatch {
    return { bytes: buildMarkerBatch(end, this.#now(), leaderEpoch), transactionVersion: end.transactionVersion };
  }

  async #load({ partition, load }: LoadEffect): Promise<void> {
    const { clock, log, logger, name } = this.#options;
    const startedMs = clock.monotonicMs();
    try {
      const { highWatermark, logEndOffset } = await log.readAll(partition, (batch, committed) => {
        load.replay(batch, committed);
        return !load.isCancelled;
      });
      load.complete(highWatermark, logEndOffset, this.#now());
      const elapsedMs = Math.round(clock.monotonicMs() - startedMs);
      this.loadMs.observe(elapsedMs);
      logger.debug({ partition, records: logEndOffset, elapsedMs }, `${name} loaded partition`);
    } catch (error) {
      logger.error({ partition, error: String(error) }, `${name} cannot load partition`);
      load.fail(this.#now());
    }
    this.#drain();
  }

  #armTimer(): void {
    const nowMs = this.#now();
    const deadlineMs = this.#options.coordinator.nextDeadlineMs();
    if (deadlineMs === null || deadlineMs >= this.#timerDeadlineMs) return;
    this.#timer?.cancel();
    this.#timerDeadlineMs = deadlineMs;
    this.#timer = this.#options.clock.after(Math.max(0, deadlineMs - nowMs), () => {
      this.#timerDeadlineMs = Number.POSITIVE_INFINITY;
      this.apply((nowMs) => this.#options.coordinator.onTimer(nowMs));
    });
  }
}

const isAppend = (effect: AnyEffect): effect is AppendEffect | AppendMarkerEffect =>
  effect.type === 'append' || effect.type === 'appendMarker';
const isLoad = (effect: AnyEffect): effect is LoadEffect => effect.type === 'load';
const isResponse = (effect: AnyEffect): effect is RespondEffect => effect.type === 'respond';
