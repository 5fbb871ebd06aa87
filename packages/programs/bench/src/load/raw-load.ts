/**
 * Replays ready-made produce or fetch requests over several connections, so that the bottleneck is the broker and not a client.
 *
 * Checks the responses, but not the records in them. Slot s of connection c uses partition (c × window + s) modulo the number of partitions.
 */
import type { Address } from '@skarab/connections';
import { now } from '../process/time.ts';
import { Samples } from '../stats/samples.ts';
import type { TopicName } from '../wire/topics.ts';
import { Pipeline, type Slot } from './pipeline.ts';
import {
  buildReadyBatch,
  expectedFetchResponse,
  expectedProduceResponse,
  fetchFrame,
  produceFrame,
  type RequestTarget,
} from './ready-made.ts';

const STALL_MS = 20_000;

export interface RawLoadOptions {
  readonly address: Address;
  readonly topic: TopicName;
  readonly partitions: number;
  /** Size of the batch in each request or response, in bytes. */
  readonly size: number;
  readonly connections: number;
  /** Requests in flight on each connection. */
  readonly window: number;
  /** The load ends after this time or after `requests` requests, whichever comes first. */
  readonly seconds: number;
  readonly requests: number;
  /** Of the Produce or Fetch API. */
  readonly version: number;
}

export interface RawLoadResult {
  readonly requests: number;
  /** Total size of the record batches. */
  readonly bytes: number;
  readonly seconds: number;
  readonly latencies: Samples;
}

export interface LoadMarks {
  /** Called when all connections are open, before the first request. */
  onBegin(): void;
  /** Called after the last response. */
  onEnd(): void;
}

export function rawProduce(options: RawLoadOptions, acks: number, marks: LoadMarks): Promise<RawLoadResult> {
  const batch = buildReadyBatch(options.size, Date.now());
  const slotOf = (target: RequestTarget): Slot => ({
    pieces: produceFrame(target, acks, batch),
    correlationId: target.correlationId,
    expected: expectedProduceResponse(target),
  });
  return replay(options, batch.bytes.length, slotOf, marks);
}

/** Replays fetch requests. `rawProduce` must have filled each partition with `batchesPerPartition` batches of the same size. */
export function rawFetch(
  options: RawLoadOptions,
  batchesPerPartition: number,
  marks: LoadMarks,
): Promise<RawLoadResult> {
  const batch = buildReadyBatch(options.size, Date.now());
  const next = Array.from({ length: options.partitions }, () => 0);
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
): Promise<RawLoadResult> {
  const { address, topic, partitions, connections, window, version } = options;
  const latencies = new Samples();
  let left = options.requests;
  let deadline = 0;
  const control = { latencies, tryStart: () => left > 0 && now() < deadline && left-- > 0 };
  const slotsOf = (connection: number): Slot[] =>
    Array.from({ length: window }, (_, slot) => {
      const partition = (connection * window + slot) % partitions;
      return slotOf({ topic, partition, version, correlationId: slot });
    });
  const pipelines: Pipeline[] = [];
  try {
    for (let i = 0; i < connections; i++) pipelines.push(await Pipeline.connect(address, slotsOf(i), control));
    marks.onBegin();
    const start = now();
    deadline = start + options.seconds * 1000;
    const watch = watchForStall(pipelines);
    await Promise.all(pipelines.map((pipeline) => pipeline.run())).finally(() => clearInterval(watch));
    const seconds = (now() - start) / 1000;
    marks.onEnd();
    const requests = completedBy(pipelines);
    return { requests, bytes: requests * batchBytes, seconds, latencies };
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
