/**
 * Does the network I/O for one `ReplicaFetcher`: sends the fetcher's requests to the leader and hands the responses
 * back to it.
 *
 * `ReplicaFetcher` makes all decisions. At most one request is in flight.
 * Source: kafka.server.ReplicaFetcherThread, RemoteLeaderEndPoint.
 */
import {
  type Clock,
  type Logger,
  nextTurn,
  StateError,
  sleep,
  stackOf,
  type Timer,
  TransportError,
} from '@skarab/base';
import type { NodeChannel, SessionRequest } from '@skarab/connections';
import type { LogHistory } from '@skarab/log';
import { ApiError, ErrorCode, type FetchResponse, fetchApi, newFetchRequest } from '@skarab/protocol';
import { type GaugeRead, recentRate } from '@skarab/telemetry';
import type { RemoteSegment } from '@skarab/tiered';
import type { Partition } from '../replica/partition.ts';
import { LeaderQueries } from './leader-queries.ts';
import { findRemoteStart } from './remote-start.ts';
import { type LeaderBounds, type OutOfRange, ReplicaFetcher, type ReplicaFetcherOptions } from './replica-fetcher.ts';

interface FetcherHostOptions extends ReplicaFetcherOptions {
  readonly nodeId: number;
  readonly brokerEpoch: () => number;
  readonly channel: NodeChannel;
  /**
   * This field and the next three are, in order, `replica.fetch.wait.max.ms`, `replica.fetch.min.bytes`,
   * `replica.fetch.response.max.bytes` and `replica.socket.timeout.ms`.
   */
  readonly maxWaitMs: number;
  readonly minBytes: number;
  readonly maxBytes: number;
  readonly requestTimeoutMs: number;
  /** `follower.fetch.last.tiered.offset.enable`. */
  readonly skipsTiered: () => boolean;
  readonly clock: Clock;
  readonly logger: Logger;
}

const LATEST_TIMESTAMP = -1;
const EARLIEST_TIMESTAMP = -2;
const FAULT_BACKOFF_MS = 1000;
const WARNING_INTERVAL_MS = 10_000;

export class FetcherHost {
  readonly #options: FetcherHostOptions;
  readonly #fetcher: ReplicaFetcher;
  /** Fetch requests per second. */
  readonly fetchRate: GaugeRead;
  #requests = 0;
  #nextWarningMs = Number.NEGATIVE_INFINITY;
  /** When the next warning of failed fetches is due; undefined if the last fetch has succeeded. */
  #failureWarningMs: number | undefined;
  #isStopped = false;
  #isRunning = false;
  #wake: (() => void) | undefined;

  constructor(options: FetcherHostOptions) {
    this.#options = options;
    this.#fetcher = new ReplicaFetcher(options);
    this.fetchRate = recentRate(
      () => this.#requests,
      () => options.clock.monotonicMs(),
    );
  }

  get size(): number {
    return this.#fetcher.size;
  }

  get maxLag(): number {
    return this.#fetcher.maxLag;
  }

  add(partition: Partition): void {
    this.#fetcher.add(partition);
    this.wake();
    if (this.#isRunning) return;
    this.#isRunning = true;
    void this.#run();
  }

  remove(partition: Partition): void {
    this.#fetcher.remove(partition);
  }

  onLogChanged(partition: Partition): void {
    this.#fetcher.onLogChanged(partition);
    this.wake();
  }

  /** Wakes the fetcher if it is waiting, so that it checks again for partitions to fetch. */
  wake(): void {
    this.#wake?.();
  }

  /** Sends no more requests, and ignores the response to a request that is still in flight. */
  stop(): void {
    this.#isStopped = true;
    this.#options.channel.close();
    this.wake();
  }

  async #run(): Promise<void> {
    const { clock, logger } = this.#options;
    // Yield once, so that all partitions added in this event loop iteration go into the first request.
    await nextTurn(clock);
    while (!this.#isStopped) {
      try {
        const step = this.#fetcher.next(clock.monotonicMs());
        if (step.kind === 'wait') await this.#wait(step.untilMs);
        else await this.#fetch(step.request, step.untilMs);
      } catch (error) {
        // An unexpected error must not stop the replication of all partitions from this leader.
        logger.error({ error: stackOf(error) }, 'replica fetcher failed, retrying');
        this.#fetcher.onFailure(clock.monotonicMs());
        await sleep(clock, FAULT_BACKOFF_MS);
      }
    }
  }

  async #fetch(session: SessionRequest, untilMs = Number.POSITIVE_INFINITY): Promise<void> {
    const { channel, nodeId, brokerEpoch, minBytes, maxBytes, requestTimeoutMs, clock } = this.#options;
    const leftMs = Math.max(0, Math.ceil(untilMs - clock.monotonicMs()));
    const maxWaitMs = Math.min(this.#options.maxWaitMs, leftMs);
    this.#requests++;

    const request = newFetchRequest({
      replicaState: { replicaId: nodeId, replicaEpoch: BigInt(brokerEpoch()) },
      maxWaitMs,
      minBytes,
      maxBytes,
      ...session,
    });

    // The response's buffer is reused after this callback, except for records that the log has not written yet.
    const onResponse = (response: FetchResponse) =>
      this.#isStopped ? [] : this.#fetcher.onResponse(response, clock.monotonicMs());

    const outOfRange = await channel
      .exchange(fetchApi, request, requestTimeoutMs, onResponse)
      .catch((error: unknown) => {
        if (!(error instanceof TransportError || error instanceof StateError)) throw error;
        if (!this.#isStopped) this.#logFailure(error);
        return undefined;
      });
    if (this.#isStopped) return;
    if (outOfRange === undefined) return this.#fetcher.onFailure(clock.monotonicMs());
    this.#failureWarningMs = undefined;
    for (const each of outOfRange) await this.#reset(each);
  }

  /** Warns only of failures that last, because every restart of a leader causes a few. */
  #logFailure({ message }: Error): void {
    const { clock, logger } = this.#options;
    const nowMs = clock.monotonicMs();
    this.#failureWarningMs ??= nowMs + WARNING_INTERVAL_MS;
    if (nowMs < this.#failureWarningMs) logger.debug({ error: message }, 'cannot fetch from leader');
    else {
      this.#failureWarningMs = nowMs + WARNING_INTERVAL_MS;
      logger.warn({ error: message, partitions: this.size }, 'a follower keeps failing to fetch from its leader');
    }
  }

  /**
   * Resets an out-of-range fetch offset to an offset that the leader's log contains.
   * All partitions of this fetcher wait while the leader is asked for its offsets. If remote storage must be read as
   * well, only this partition waits for that.
   */
  async #reset(outOfRange: OutOfRange): Promise<void> {
    const { channel, nodeId, skipsTiered } = this.#options;
    const { partition, isMoved } = outOfRange;
    const leader = new LeaderQueries(channel, nodeId, outOfRange);
    try {
      const endOffset = await leader.offset(LATEST_TIMESTAMP);
      const startOffset = await leader.offset(EARLIEST_TIMESTAMP);
      const options = { leaderStartOffset: startOffset, skipsTiered: skipsTiered() };
      const segment =
        isMoved === true || partition.log.config.isTiered
          ? await findRemoteStart(partition, leader, options)
          : undefined;
      if (segment === undefined) this.#onBounds(outOfRange, { startOffset, endOffset });
      else void this.#startAfter(outOfRange, segment, { startOffset, endOffset });
    } catch (error) {
      this.#onResetFailure(outOfRange, error);
    }
  }

  async #startAfter(outOfRange: OutOfRange, segment: RemoteSegment, bounds: LeaderBounds): Promise<void> {
    const { partition } = outOfRange;
    const resume = this.#fetcher.suspend(outOfRange);
    const startDurably = (history: LogHistory): Promise<unknown> => {
      this.#onBounds(outOfRange, { ...bounds, history });
      return new Promise((resolve) => partition.log.flush(resolve));
    };

    try {
      const history = await partition.remote!.historyAfter(segment, bounds.startOffset);
      // The log's old leader epochs must be durably removed first. Otherwise a crash could leave them on disk together
      // with the new log start offset.
      const { startOffset } = bounds;
      const nothing = { logStartOffset: startOffset, endOffset: startOffset, epochs: [], producerSnapshot: null };
      await startDurably(nothing);
      // The leader epochs and the producer state must be durable before any record is appended.
      if (partition.log.isEmpty && partition.log.latestEpoch === null) await startDurably(history);
    } catch (error) {
      this.#onResetFailure(outOfRange, error);
    }

    resume();
    this.wake();
  }

  #onResetFailure(outOfRange: OutOfRange, error: unknown): void {
    const { clock, logger } = this.#options;
    const { topic, index: partition } = outOfRange.partition;
    const fields = { topic, partition, error: String(error) };
    const isOrdinary = error instanceof ApiError || error instanceof TransportError || this.#isStopped;
    if (isOrdinary || clock.monotonicMs() < this.#nextWarningMs) logger.debug(fields, 'cannot reset a fetch offset');
    else {
      this.#nextWarningMs = clock.monotonicMs() + WARNING_INTERVAL_MS;
      logger.warn(fields, 'a follower cannot start from remote storage yet, retrying');
    }
    this.#onBounds(outOfRange, error instanceof ApiError ? error.errorCode : ErrorCode.NETWORK_EXCEPTION);
  }

  #onBounds(outOfRange: OutOfRange, bounds: LeaderBounds | ErrorCode): void {
    if (!this.#isStopped) this.#fetcher.onLeaderBounds(outOfRange, bounds, this.#options.clock.monotonicMs());
  }

  #wait(untilMs: number | undefined): Promise<void> {
    const { clock } = this.#options;
    return new Promise((resolve) => {
      let timer: Timer | undefined;
      this.#wake = () => {
        this.#wake = undefined;
        timer?.cancel();
        resolve();
      };
      if (untilMs !== undefined) timer = clock.after(Math.max(0, untilMs - clock.monotonicMs()), () => this.#wake?.());
    });
  }
}
