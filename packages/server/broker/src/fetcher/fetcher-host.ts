/**
 * Runs one replica fetcher over one channel: sends its requests and passes on the responses until it is stopped.
 *
 * Shape: host around `ReplicaFetcher`; one request in flight. Source: kafka.server.ReplicaFetcherThread, RemoteLeaderEndPoint.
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
import {
  ApiError,
  ErrorCode,
  type FetchResponse,
  fetchApi,
  listOffsetsApi,
  newFetchRequest,
  newListOffsetsPartition,
  newListOffsetsRequest,
} from '@skarab/protocol';
import { type GaugeRead, recentRate } from '@skarab/telemetry';
import type { Partition } from '../replica/partition.ts';
import { type LeaderBounds, type OutOfRange, ReplicaFetcher, type ReplicaFetcherOptions } from './replica-fetcher.ts';

interface FetcherHostOptions extends ReplicaFetcherOptions {
  readonly nodeId: number;
  readonly brokerEpoch: () => number;
  readonly channel: NodeChannel;
  /** `replica.fetch.wait.max.ms`, `replica.fetch.min.bytes`, `replica.fetch.response.max.bytes`, `replica.socket.timeout.ms`. */
  readonly maxWaitMs: number;
  readonly minBytes: number;
  readonly maxBytes: number;
  readonly requestTimeoutMs: number;
  readonly clock: Clock;
  readonly logger: Logger;
}

const LATEST_TIMESTAMP = -1;
const EARLIEST_TIMESTAMP = -2;
const FAULT_BACKOFF_MS = 1000;

export class FetcherHost {
  readonly #options: FetcherHostOptions;
  readonly #fetcher: ReplicaFetcher;
  /** Fetch requests per second. */
  readonly fetchRate: GaugeRead;
  #requests = 0;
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

  /** Makes a waiting fetcher look for partitions to fetch again. */
  wake(): void {
    this.#wake?.();
  }

  /** Sends no more requests, and ignores the response of one in flight. */
  stop(): void {
    this.#isStopped = true;
    this.#options.channel.close();
    this.wake();
  }

  async #run(): Promise<void> {
    const { clock, logger } = this.#options;
    // Partitions that are added in the same turn of the event loop share the first request.
    await nextTurn(clock);
    while (!this.#isStopped) {
      try {
        const step = this.#fetcher.next(clock.monotonicMs());
        if (step.kind === 'wait') await this.#wait(step.untilMs);
        else await this.#fetch(step.request, step.untilMs);
      } catch (error) {
        // A fault must not end the replication of all partitions of this leader.
        logger.error({ error: stackOf(error) }, 'replica fetcher failed, retrying');
        this.#fetcher.onFailure(clock.monotonicMs());
        await sleep(clock, FAULT_BACKOFF_MS);
      }
    }
  }

  async #fetch(session: SessionRequest, untilMs = Number.POSITIVE_INFINITY): Promise<void> {
    const { channel, nodeId, brokerEpoch, minBytes, maxBytes, requestTimeoutMs, clock, logger } = this.#options;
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
        logger.debug({ error: error.message }, 'cannot fetch from leader');
        return undefined;
      });
    if (this.#isStopped) return;
    if (outOfRange === undefined) this.#fetcher.onFailure(clock.monotonicMs());
    else for (const each of outOfRange) await this.#reset(each);
  }

  async #reset(outOfRange: OutOfRange): Promise<void> {
    const bounds = await this.#bounds(outOfRange).catch((error: unknown) => {
      this.#options.logger.debug({ error: String(error) }, 'cannot list the offsets of leader');
      return error instanceof ApiError ? error.errorCode : ErrorCode.NETWORK_EXCEPTION;
    });
    if (!this.#isStopped) this.#fetcher.onLeaderBounds(outOfRange, bounds, this.#options.clock.monotonicMs());
  }

  async #bounds(outOfRange: OutOfRange): Promise<LeaderBounds> {
    const endOffset = await this.#offset(outOfRange, LATEST_TIMESTAMP);
    return { endOffset, startOffset: await this.#offset(outOfRange, EARLIEST_TIMESTAMP) };
  }

  /** Requests an offset of the leader's log. Errors: ApiError with the leader's error code, TransportError. */
  async #offset({ partition, leaderEpoch }: OutOfRange, timestamp: number): Promise<number> {
    const { channel, nodeId, requestTimeoutMs } = this.#options;
    const requested = newListOffsetsPartition({
      partitionIndex: partition.index,
      currentLeaderEpoch: leaderEpoch,
      timestamp: BigInt(timestamp),
    });
    const topics = [{ name: partition.topic, partitions: [requested] }];
    const request = newListOffsetsRequest({ replicaId: nodeId, topics });
    const response = await channel.send(listOffsetsApi, request, requestTimeoutMs);
    const result = response.topics[0]?.partitions[0];
    if (result === undefined) throw new ApiError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    if (result.errorCode !== ErrorCode.NONE) throw new ApiError(result.errorCode);
    return Number(result.offset);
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
