/**
 * Replays pre-encoded produce or fetch requests over several connections, so that the bottleneck is the broker and not
 * a client.
 *
 * It checks the responses, but not the records in them. Slot s of connection c uses partition number (c × window + s)
 * modulo n, among the n partitions that its broker leads.
 */
import type { Address } from '@skarab/connections';
import { PLAINTEXT, type Security } from './connect.ts';
import { Pipeline, type Slot } from './pipeline.ts';
import {
  buildReadyBatch,
  expectedFetchResponse,
  expectedProduceResponse,
  fetchFrame,
  produceFrame,
  type RequestTarget,
} from './ready-made.ts';
import { Samples } from './samples.ts';
import { now } from './time.ts';
import type { TopicName } from './topics.ts';

const STALL_MS = 20_000;

export interface Leader {
  readonly address: Address;
  readonly partitions: readonly number[];
}

/** Returns the list of leaders for a topic whose partitions are all led by the broker at `address`. */
export function singleLeader(address: Address, partitionCount: number): Leader[] {
  return [{ address, partitions: Array.from({ length: partitionCount }, (_, partition) => partition) }];
}

export interface RawLoadOptions {
  readonly leaders: readonly Leader[];
  /** Default: neither TLS nor SASL. */
  readonly security?: Security;
  readonly topic: TopicName;
  /** Size of the batch in each request or response, in bytes. */
  readonly size: number;
  /** The number of connections to each leader. */
  readonly connections: number;
  /** Requests in flight on each connection. */
  readonly window: number;
  /** The load ends after this time or after `requests` requests, whichever comes first. */
  readonly seconds: number;
  readonly requests: number;
  /** The version of the Produce or Fetch API. */
  readonly version: number;
  /** Ends the load early. */
  readonly signal?: AbortSignal;
}

export interface RawLoadResult {
  readonly requests: number;
  /** Total size of the record batches. */
  readonly bytes: number;
  readonly seconds: number;
  readonly latencies: Samples;
}

export interface ReplayResult extends RawLoadResult {
  /** Every slot has completed at least this many requests. */
  readonly rounds: number;
}

export interface LoadMarks {
  /** Called when all connections are open, before the first request. */
  onBegin(): void;
  /** Called after the last response. */
  onEnd(): void;
}

export function rawProduce(options: RawLoadOptions, acks: number, marks: LoadMarks): Promise<ReplayResult> {
  const batch = buildReadyBatch(options.size, Date.now());
  const slotOf = (target: RequestTarget): Slot => ({
    pieces: produceFrame(target, acks, batch),
    correlationId: target.correlationId,
    expected: expectedProduceResponse(target),
  });
  return replay(options, batch.bytes.length, slotOf, marks);
}

/**
 * Replays fetch requests. `rawProduce` must have filled each partition with `batchesPerPartition` batches of the same
 * size.
 */
export function rawFetch(
  options: RawLoadOptions,
  batchesPerPartition: number,
  marks: LoadMarks,
): Promise<ReplayResult> {
  const batch = buildReadyBatch(options.size, Date.now());
  const next = options.leaders.flatMap(({ partitions }) => partitions.map(() => 0));
  const slotOf = (target: RequestTarget): Slot => {
    const frame = fetchFrame(target, batch);
    const prepare = (): void => {
      const batchIndex = next[target.partition]!;
      next[target.partition] = (batchIndex + 1) % batchesPerPartition;
      frame.seek(batchIndex * batch.recordCount);
    };
    const expected = expectedFetchResponse(target, batch);
    return { pieces: [frame.bytes], correlationId: target.correlationId, expected, prepare };
  };
  return replay(options, batch.bytes.length, slotOf, marks);
}

async function replay(
  options: RawLoadOptions,
  batchBytes: number,
  slotOf: (target: RequestTarget) => Slot,
  marks: LoadMarks,
): Promise<ReplayResult> {
  const { leaders, security = PLAINTEXT, topic, connections, window, version, signal } = options;
  const latencies = new Samples();
  let left = options.requests;
  let deadline = 0;
  const control = { latencies, tryStart: () => left > 0 && now() < deadline && signal?.aborted !== true && left-- > 0 };

  const slotsOf = ({ partitions }: Leader, connection: number): Slot[] =>
    Array.from({ length: window }, (_, slot) => {
      const partition = partitions[(connection * window + slot) % partitions.length]!;
      return slotOf({ topic, partition, version, correlationId: slot });
    });
  const pipelines: Pipeline[] = [];

  try {
    for (const leader of leaders)
      for (let i = 0; i < connections; i++)
        pipelines.push(await Pipeline.connect(leader.address, security, slotsOf(leader, i), control));

    marks.onBegin();
    const start = now();
    deadline = start + options.seconds * 1000;

    const watch = watchForStall(pipelines);
    await Promise.all(pipelines.map((pipeline) => pipeline.run())).finally(() => clearInterval(watch));
    const seconds = (now() - start) / 1000;
    marks.onEnd();
    const requests = completedBy(pipelines);
    const rounds = Math.min(...pipelines.map(({ completed }) => Math.floor(completed / window)));
    return { requests, bytes: requests * batchBytes, seconds, latencies, rounds };
  } finally {
    for (const pipeline of pipelines) pipeline.close();
  }
}

const completedBy = (pipelines: readonly Pipeline[]): number =>
  pipelines.reduce((sum, { completed }) => sum + completed, 0);

/** Fails the load if no response arrives for `STALL_MS`. */
function watchForStall(pipelines: readonly Pipeline[]): NodeJS.Timeout {
  let completed = 0;
  return setInterval(() => {
    const total = completedBy(pipelines);
    if (total === completed) for (const pipeline of pipelines) pipeline.fail(`no response for ${STALL_MS} ms`);
    completed = total;
  }, STALL_MS);
}
