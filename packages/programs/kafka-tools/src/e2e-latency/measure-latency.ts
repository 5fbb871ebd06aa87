/** Times records on their way from a producer to a consumer. Source: org.apache.kafka.tools.EndToEndLatency. */

import { StateError } from '@skarab/base';
import { doubleToText } from '@skarab/base/java';
import { type ConsumerRecord, Kafka, type TopicPartition } from '@skarab/client';
import { createTopics, onlyResult } from '@skarab/client/admin';
import type { Output } from '@skarab/command-line';
import { ApiError, ErrorCode } from '@skarab/protocol';
import type { AdminClient } from '../client/admin-client.ts';
import { leadersOf } from '../client/leader-requests.ts';
import { mergedProperties } from '../client-options.ts';
import { outputsOf } from '../json-output.ts';
import { StopRequest } from '../stop-request.ts';
import type { E2eLatencyContext } from './e2e-latency-options.ts';

const TIMEOUT_MS = 60_000;
const PROGRESS_INTERVAL = 1000;
const NS_PER_MS = 1_000_000;
const LETTERS = 26;
const FIRST_LETTER = 65;

interface SentRecord {
  readonly key: Buffer;
  readonly value: Buffer;
  readonly headers: readonly (readonly [string, Buffer | null])[];
}

export async function measureLatency(context: E2eLatencyContext): Promise<number> {
  const { args, endRequested, connect } = context;
  const { text, printJson } = outputsOf(context);
  const topic = args.value('topic')!;
  const count = args.integer('num-records')!;
  const partitions = await partitionsOf(await connect(), topic, text);
  const properties = mergedProperties(args.value('command-config'), []);
  const kafka = Kafka.fromProperties(properties.set('bootstrap.servers', args.value('bootstrap-server')!));
  const stop = new StopRequest(endRequested);
  const producer = kafka.producer({ lingerMs: 0, acks: args.value('producer-acks') === '1' ? 1 : 'all' });
  const consumer = kafka.consumer({ signal: stop.signal });
  const latenciesMs: number[] = [];
  const timer = setTimeout(() => stop.now(), TIMEOUT_MS);

  try {
    consumer.assign(partitions);
    await consumer.seek('latest');
    const received = consumer[Symbol.asyncIterator]();

    for (let i = 0; i < count; i++) {
      const sent = randomRecord(args);
      timer.refresh();
      const startMs = performance.now();
      await producer.send({ topic, ...sent });
      const { value: record, done } = await received.next();
      const elapsedMs = performance.now() - startMs;
      if (stop.isInterrupted) return stop.exitCode;
      if (done) throw new StateError(`poll() timed out before finding a result (timeout:[${TIMEOUT_MS}ms])`);

      checkReceived(record, sent);
      if (i % PROGRESS_INTERVAL === 0)
        text.write(`${i}\t${doubleToText(Math.round(elapsedMs * NS_PER_MS) / NS_PER_MS)}\n`);
      latenciesMs.push(elapsedMs);
    }
  } finally {
    clearTimeout(timer);
    await Promise.all([producer.close(), consumer.close()]);
  }

  const sorted = latenciesMs.toSorted((a, b) => a - b);
  const percentilesMs = [0.5, 0.99, 0.999].map((share) => sorted[Math.floor(share * count)]!);
  const [p50Ms, p99Ms, p999Ms] = percentilesMs;
  const [half, most, nearlyAll] = percentilesMs.map(Math.floor);
  const average = latenciesMs.reduce((sum, ms) => sum + ms, 0) / count;
  printJson({ records: count, averageMs: average, p50Ms, p99Ms, p999Ms });
  text.write(`Avg latency: ${average.toFixed(4)} ms\n`);
  text.write(`Percentiles: 50th = ${half}, 99th = ${most}, 99.9th = ${nearlyAll}\n`);
  return 0;
}

/**
 * Returns the partitions of a topic, which is created if it does not exist.
 *
 * @throws ApiError
 */
async function partitionsOf(client: AdminClient, topic: string, text: Output): Promise<TopicPartition[]> {
  try {
    return [...(await leadersOf(client, [topic])).values()].map(({ partition }) => ({ topic, partition }));
  } catch (error) {
    if (!(error instanceof ApiError) || error.errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) throw error;
  }
  text.write(`Topic "${topic}" does not exist. Will create topic with 1 partition(s) and replication factor = 1\n`);
  onlyResult(await createTopics(client, [{ name: topic, partitions: 1, replicationFactor: 1 }]));
  return [{ topic, partition: 0 }];
}

function randomRecord(args: E2eLatencyContext['args']): SentRecord {
  const sizeOf = (name: Parameters<typeof args.integer>[0]): number => args.integer(name) ?? 0;
  const headerSize = sizeOf('record-header-size');
  return {
    key: randomText(sizeOf('record-key-size')),
    value: randomText(sizeOf('record-size')),
    headers: Array.from({ length: sizeOf('num-headers') }, () => [
      randomText(sizeOf('record-header-key-size')).toString(),
      headerSize < 0 ? null : randomText(headerSize),
    ]),
  };
}

/** Returns `size` copies of one random letter. */
const randomText = (size: number): Buffer => Buffer.alloc(size, FIRST_LETTER + Math.floor(Math.random() * LETTERS));

/** @throws StateError if the received record differs from the sent record. */
function checkReceived({ keyBytes, valueBytes, headers }: ConsumerRecord, sent: SentRecord): void {
  const check = (part: string, read: Buffer | null, expected: Buffer | null): void => {
    if (read === null ? expected !== null : expected === null || !read.equals(expected))
      throw new StateError(`The message ${part} read [${read}] did not match the message ${part} sent [${expected}]`);
  };
  check('value', valueBytes, sent.value);
  check('key', keyBytes, sent.key);
  if (headers.length !== sent.headers.length)
    throw new StateError('Header count mismatch between sent and received messages');
  for (const [i, { key, value }] of headers.entries()) {
    const [name, expected] = sent.headers[i]!;
    check('header', Buffer.from(key), Buffer.from(name));
    check('header', value, expected);
  }
}
