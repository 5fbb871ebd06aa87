/**
 * Executes the orders of a bank with @skarab/client until its input ends: bank-processor.ts BOOTSTRAP BANK SLOT LIFE
 * NAME=VALUE…
 *
 * It writes the same entries and prints the same steps as ../jvm-tools/java/BankProcessor.java, with the loop that
 * docs/client/transactions.md recommends.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { seededRandom } from '@skarab/base';
import { ClientError, type ConsumerBatch, Kafka, type Producer, text } from '@skarab/client';
import { SEED } from '../../harness/seeds.ts';

const BATCH = 30;
/** One in this number of attempts is aborted on purpose. */
const ABORT = 6;
/** The longest pause between the steps of an attempt. */
const PAUSE_MS = 60;
const random = seededRandom(SEED);

const [bootstrap, bank, slot, incarnation, ...settings] = process.argv.slice(2) as [string, string, string, string];
const transactionalId = `${bank}-${slot}`;
const kafka = Kafka.fromProperties({
  'bootstrap.servers': bootstrap,
  'request.timeout.ms': 5000,
  ...Object.fromEntries(settings.map((setting: string) => setting.split('=') as [string, string])),
});
const stop = new AbortController();
process.stdin.on('end', () => stop.abort()).resume();
let attempts = 0;

function tell(step: string, attempt: string): void {
  process.stdout.write(`${step} ${bank} ${attempt}\n`);
}

async function partitionCount(): Promise<number> {
  await using admin = kafka.admin();
  return (await admin.describeTopics(`entries-${bank}`)).partitions.length;
}

async function execute(batch: ConsumerBatch<Buffer, string>, producer: Producer, partitions: number): Promise<void> {
  const attempt = `${transactionalId}-${incarnation}-${attempts++}`;
  const topic = `entries-${bank}`;
  tell('began', attempt);

  try {
    await producer.transaction(async (transaction) => {
      for (const { partition, offset, value } of batch) {
        const [place, from, to, amount] = value!.split(' ') as [string, string, string, string];
        if (place !== `${partition}-${offset}`) throw new Error(`${place} was found at ${partition}-${offset}`);
        for (const [account, change] of [[Number(from), -amount] as const, [Number(to), Number(amount)] as const]) {
          const entry = `${attempt} ${2 * batch.length} ${place} ${account} ${change}`;
          transaction.write({ topic, partition: account % partitions, value: entry });
        }
      }
      await sleep(random.next() * PAUSE_MS);
      await transaction.consumed(batch);
      tell('sent', attempt);
      await sleep(random.next() * PAUSE_MS);
      if (attempts % ABORT === 0) throw new Error('aborted on purpose');
      tell('committing', attempt);
    });
  } catch (error) {
    if (!(error instanceof ClientError && error.fatal)) tell('aborted', attempt);
    throw error;
  }

  tell('committed', attempt);
}

/** @throws only new clients can continue. */
async function run(): Promise<void> {
  const timeouts = { transactionTimeoutMs: 10_000, deliveryTimeoutMs: 10_000, maxBlockMs: 10_000 };
  await using producer = kafka.producer({ transactionalId, ...timeouts });
  await using consumer = kafka.consumer({
    groupId: bank,
    topics: `orders-${bank}`,
    value: text,
    signal: stop.signal,
    maxPollRecords: BATCH,
    autoCommit: false,
    autoOffsetReset: 'earliest',
    isolationLevel: 'read_committed',
  });
  const partitions = await partitionCount();

  while (!stop.signal.aborted) {
    try {
      for await (const batch of consumer.batches()) await execute(batch, producer, partitions);
    } catch (error) {
      process.stderr.write(`${transactionalId}-${incarnation}: ${error}\n`);
      if (error instanceof ClientError && error.fatal) return;
    }
  }
}

while (!stop.signal.aborted)
  await run().catch((error: unknown) =>
    process.stderr.write(`${transactionalId}-${incarnation} starts again: ${error}\n`),
  );
