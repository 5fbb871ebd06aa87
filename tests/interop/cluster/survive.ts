/**
 * Does with @skarab/client what ../go/survive does with Go's clients: survive.ts BOOTSTRAP TOPIC.
 *
 * It writes numbers until its standard input ends, and prints "acked N" after every hundred acknowledgements. In the
 * end, it reads the topic and prints its findings as a line of JSON.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka, text } from '@skarab/client';
import type { Findings } from './number-writer.ts';

const INTERVAL_MS = 2;
/** Numbers with the same key are written in order. */
const KEYS = 6;

const [bootstrapServers, topic] = process.argv.slice(2) as [string, string];
const kafka = new Kafka({ bootstrapServers });

async function write(): Promise<number> {
  let isRunning = true;
  process.stdin.resume().once('end', () => {
    isRunning = false;
  });
  await using producer = kafka.producer({ lingerMs: 5 });
  let acknowledged = 0;
  const sent: Promise<void>[] = [];
  const send = async (number: number): Promise<void> => {
    await producer.send({ topic, key: String(number % KEYS), value: String(number) });
    if (++acknowledged % 100 === 0) process.stdout.write(`acked ${acknowledged}\n`);
  };
  while (isRunning) {
    sent.push(send(sent.length));
    await sleep(INTERVAL_MS);
  }
  await Promise.all(sent);
  return sent.length;
}

async function check(count: number): Promise<Findings> {
  const seen = new Set<number>();
  const highest = new Map<string | null, number>();
  let twice = 0;
  let outOfOrder = 0;
  await using consumer = kafka.consumer({ key: text, value: text, autoOffsetReset: 'earliest' });
  await using admin = kafka.admin();
  const { partitions } = await admin.describeTopics(topic);
  consumer.assign(partitions.map(({ partition }) => ({ topic, partition, offset: 0 })));

  let left = (await consumer.offsetsAt('latest')).reduce((sum, { offset }) => sum + offset, 0);
  for await (const { key, value } of consumer) {
    const number = Number(value);
    if (seen.has(number)) twice++;
    else if ((highest.get(key) ?? -1) > number) outOfOrder++;
    else highest.set(key, number);
    seen.add(number);
    if (--left === 0) break;
  }

  return { Acked: count, Lost: count - seen.size, Twice: twice, OutOfOrder: outOfOrder };
}

process.stdout.write(`${JSON.stringify(await check(await write()))}\n`);
