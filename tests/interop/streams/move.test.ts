/**
 * An application with windows, a foreign-key join, a lookup and suppress moves between Java's library and ours, by its
 * topics and offsets alone.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { seededRandom } from '@skarab/base';
import type { LineProcess } from '@skarab/bench';
import { Kafka, type Producer, text } from '@skarab/client';
import { long } from '@skarab/streams';
import { requireKafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import { committedOutput } from '../../harness/streams/committed-output.ts';
import { untilDrained } from '../../harness/streams/group-progress.ts';
import { QUICK_GROUPS, startJavaMember, startOurMember } from '../../harness/streams/member-process.ts';
import { scratchDirectory, testOnBoth } from '../harness.ts';

const INPUTS = ['in-customers', 'in-orders', 'in-clicks'];
const TIMEOUT_MS = 240_000;
/** The windows have 7 seconds and a grace of 10. At most two rounds are unfinished at a time, so no click is late. */
const [WINDOW_MS, ROUND_MS] = [7000, 5000];
const START_MS = Math.floor(Date.now() / WINDOW_MS - 1000) * WINDOW_MS;
const PAGES = Array.from({ length: 12 }, (_, index) => `page${index}`);

/** Writes the input, and knows what must come of it. */
class Shop {
  readonly views = new Map<string, number>();
  readonly #customers = new Map<string, string | null>();
  readonly #orders = new Map<string, string | null>();
  readonly #random = seededRandom(1);
  readonly #producer: Producer;
  #rounds = 0;

  constructor(producer: Producer) {
    this.#producer = producer;
  }

  get invoices(): Map<string, string> {
    const orders = [...this.#orders].filter(([, order]) => order !== null);
    return new Map(orders.map(([id, order]) => [id, `${order}:${this.#customers.get(order!.split(':')[0]!) ?? null}`]));
  }

  /**
   * Changes only some of the orders and customers, so that most results depend on what the other library has stored.
   */
  async round(): Promise<void> {
    const random = this.#random;
    const startMs = START_MS + this.#rounds++ * ROUND_MS;
    const change = (topic: string, table: Map<string, string | null>, key: string, wanted: string): void => {
      const value = random.int(8) === 0 ? null : wanted;
      table.set(key, value);
      this.#producer.write({ topic, key, value, timestamp: startMs });
    };

    for (let i = 0; i < 8; i++)
      change('in-customers', this.#customers, `c${random.int(20)}`, `name${random.int(1000)}`);
    for (let i = 0; i < 40; i++)
      change('in-orders', this.#orders, `o${random.int(200)}`, `c${random.int(20)}:${random.int(1000)}`);
    for (let i = 0; i < 200; i++) {
      const [page, timestamp] = [PAGES[random.int(PAGES.length)]!, startMs + random.int(ROUND_MS)];
      const window = `${page}@${timestamp - (timestamp % WINDOW_MS)}`;
      this.views.set(window, (this.views.get(window) ?? 0) + 1);
      this.#producer.write({ topic: 'in-clicks', key: `user${random.int(50)}`, value: page, timestamp });
    }

    await this.#producer.flush();
  }

  async closeWindows(): Promise<void> {
    for (const value of PAGES)
      this.#producer.write({ topic: 'in-clicks', key: value, value, timestamp: START_MS + 1000 * ROUND_MS });
    await this.#producer.flush();
  }
}

testOnBoth('a running application moves from Java to us and back with exact results', async (t, startBroker) => {
  const jvm = await requireKafkaJvm(t);
  const broker = jvm && (await startBroker(QUICK_GROUPS));
  if (jvm === undefined || broker === undefined) return;

  const { bootstrapServers } = broker;
  const kafka = new Kafka({ bootstrapServers });
  await using admin = kafka.admin();
  await using producer = kafka.producer();
  await admin.createTopics(
    [...INPUTS, 'out-invoices', 'out-open', 'out-views'].map((name) => ({ name, partitions: 3 })),
  );

  const [java, ours] = await Promise.all([
    startJavaMember(jvm, ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC']),
    startOurMember(),
  ]);
  t.after(() => Promise.all([java.close(), ours.close()]));
  const directory = await scratchDirectory(t);
  const shop = new Shop(producer);
  const drained = (): Promise<void> => untilDrained(admin, 'shop', INPUTS);

  const work = async (member: LineProcess, machine: string, options = {}): Promise<void> => {
    const stateDirectory = join(directory, machine);
    await member.run(
      'start',
      {
        topology: 'shop',
        input: 'in',
        output: 'out',
        applicationId: 'shop',
        bootstrapServers,
        stateDirectory,
        ...options,
      },
      TIMEOUT_MS,
    );
    for (let round = 0; round < 3; round++) await shop.round().then(drained);
  };

  // The member stops in the middle of a round, and leaves records in the internal topics.
  const leave = (member: LineProcess) => shop.round().then(() => member.run('stop', {}, TIMEOUT_MS));

  await work(java, 'first');
  await leave(java);
  const topics = await admin.listTopics();
  await work(ours, 'second', { leaveGroup: 'for-java' });
  const metrics = await leave(ours);
  await work(java, 'third');
  await shop.closeWindows().then(drained);
  await java.run('stop', {}, TIMEOUT_MS);

  assert.ok(metrics['org.apache.kafka.stream.task.restore.total']! > 0);
  const added = (await admin.listTopics()).filter(({ name }) => !topics.some((topic) => topic.name === name));
  assert.deepEqual(
    added.map(({ name }) => name),
    ['shop-open-replaced-changelog'],
  );
  const open = new Map(await committedOutput(kafka, 'out-open', long));
  const byCustomer = Map.groupBy(shop.invoices.values(), (invoice) => invoice.split(':')[0]);
  assert.deepEqual(
    new Map([...open].filter(([, count]) => count !== 0)),
    new Map([...byCustomer].map(([customer, all]) => [customer, all.length])),
  );
  const invoices = new Map(await committedOutput(kafka, 'out-invoices', text));
  assert.deepEqual(new Map([...invoices].filter(([, invoice]) => invoice !== null)), shop.invoices);
  assert.deepEqual((await committedOutput(kafka, 'out-views', long)).sort(), [...shop.views].sort());
});
