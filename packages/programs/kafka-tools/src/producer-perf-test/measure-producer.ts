/** Writes records at a given rate and prints how long they took. Source: org.apache.kafka.tools.ProducerPerformance. */

import { randomUUID } from 'node:crypto';
import { resolve } from 'node:path';
import { foregroundClock, type Random, StateError, seededRandom, sleep } from '@skarab/base';
import { Kafka, type OpenTransaction } from '@skarab/client';
import { errorText, type Output } from '@skarab/command-line';
import { mergedProperties } from '../client-options.ts';
import { readTextFile } from '../input-file.ts';
import { outputsOf } from '../json-output.ts';
import { metricsTable } from '../perf-tools/metrics-table.ts';
import { pauseMs } from '../perf-tools/send-pace.ts';
import { StopRequest } from '../stop-request.ts';
import { LatencyReport } from './latency-report.ts';
import type { ProducerPerfTestContext } from './producer-perf-test-options.ts';

const LETTERS = 26;
const FIRST_LETTER = 65;
const DISTINCT_PAYLOADS = 1 << 20;
const TRANSACTION_MS = 3000;

export async function measureProducer(context: ProducerPerfTestContext): Promise<number> {
  const { args, stderr, endRequested } = context;
  const { text, printJson } = outputsOf(context);
  const topic = args.value('topic')!;
  const count = Number(args.value('num-records'));
  const warmup = Math.max(0, Number(args.value('warmup-records') ?? 0));
  const rate = Number(args.value('throughput'));
  const intervalMs = Number(args.value('reporting-interval') ?? 5000);
  const transactionMs = Number(args.value('transaction-duration-ms') ?? TRANSACTION_MS);
  const random = seededRandom(Number(BigInt.asIntN(32, BigInt(args.value('random-seed') ?? 0))));
  const payload = payloads(args, text, random);
  const key = keys(args, random);
  const properties = producerProperties(args);
  const producer = Kafka.fromProperties(properties).producer();
  const stop = new StopRequest(endRequested);

  if (warmup > 0)
    text.write(`Warmup first ${warmup} records. Steady state results will print after the complete test summary.\n`);
  const startMs = Date.now();
  const total = new LatencyReport(count, startMs);
  let steady: LatencyReport | undefined;
  let transaction: OpenTransaction<string | Uint8Array, string | Uint8Array> | undefined;
  let transactionStartMs = 0;

  for (let i = 0; i < count && !stop.isInterrupted; i++) {
    const value = payload(i);
    const sentMs = Date.now();
    if (properties.has('transactional.id') && transaction === undefined) {
      transaction = await producer.beginTransaction();
      transactionStartMs = sentMs;
    }

    if (warmup > 0 && i === warmup) steady = new LatencyReport(count - warmup, sentMs);
    const reports = steady === undefined ? [total] : [total, steady];
    producer.send({ topic, key: key(i), value }).then(
      () => {
        const nowMs = Date.now();
        for (const report of reports) report.add(nowMs - sentMs, value.length);
        const progress = reports.at(-1)!.progress(intervalMs, nowMs);
        if (progress !== undefined) text.write(progress);
      },
      (error) => stderr.write(`${errorText(error)}\n`),
    );

    if (transaction !== undefined && sentMs - transactionStartMs >= transactionMs) {
      await transaction.commit();
      transaction = undefined;
    }

    await producer.drained();
    const aheadMs = pauseMs(i, rate, Date.now() - startMs);
    if (aheadMs >= 1) await sleep(foregroundClock, aheadMs, stop.signal);
  }

  await transaction?.commit();
  await producer.close();
  const endMs = Date.now();
  printJson({ ...total.results(endMs), steadyState: steady?.results(endMs) });
  text.write(total.summary('', endMs));
  if (steady !== undefined) text.write(steady.summary(' steady state', endMs));
  if (args.has('print-metrics')) text.write(metricsTable(producer.metrics(), properties.get('client.id')!));
  return stop.exitCode;
}

function producerProperties(args: ProducerPerfTestContext['args']): Map<string, string> {
  const pairs = [...args.values('command-property'), ...args.values('producer-props'), ...args.words];
  const invalid = pairs.find((pair) => !/^[^=]+=[^=]+$/.test(pair));
  if (invalid !== undefined) throw new StateError(`Invalid property: ${invalid}`);
  const properties = mergedProperties(args.value('command-config') ?? args.value('producer.config'), pairs);
  if (!properties.has('client.id')) properties.set('client.id', 'perf-producer-client');
  const servers = args.value('bootstrap-server');
  if (servers !== undefined) properties.set('bootstrap.servers', servers);
  const id = args.value('transactional-id');
  if (id !== undefined) properties.set('transactional.id', id);
  else if (args.has('transaction-duration-ms') && !properties.has('transactional.id'))
    properties.set('transactional.id', `performance-producer-${randomUUID()}`);
  return properties;
}

/** Returns the function that makes the key of each record. */
function keys(args: ProducerPerfTestContext['args'], random: Random): (index: number) => string | null {
  if (!args.has('record-key-range')) return () => null;
  const range = Number(args.value('record-key-range'));
  return args.value('key-distribution') === 'random'
    ? () => String(random.int(range))
    : (index) => String(index % range);
}

/**
 * Returns the function that makes the payload of each record.
 *
 * @throws StateError if the file is missing or empty.
 */
function payloads(args: ProducerPerfTestContext['args'], text: Output, random: Random): (index: number) => Uint8Array {
  if (args.has('payload-monotonic')) return (index) => Buffer.from(String(index));
  const file = args.value('payload-file');
  if (file === undefined) {
    const size = Number(args.value('record-size'));
    // Payloads are overlapping slices of one buffer, because generating random letters for each payload would take
    // longer than producing it.
    const letters = Buffer.alloc(size + DISTINCT_PAYLOADS).map(() => FIRST_LETTER + random.int(LETTERS));
    return () => {
      const start = random.int(DISTINCT_PAYLOADS);
      return letters.subarray(start, start + size);
    };
  }

  text.write(`Reading payloads from: ${resolve(file)}\n`);
  const delimiter = args.value('payload-delimiter') ?? '\\n';
  const parts = readTextFile(file).split(delimiter === '\\n' ? '\n' : delimiter);
  if (parts.at(-1) === '') parts.pop();
  if (parts.length === 0) throw new StateError('File does not exist or empty file provided.');

  text.write(`Number of records read: ${parts.length}\n`);
  const values = parts.map((part) => Buffer.from(part));
  return () => values[random.int(values.length)]!;
}
