/**
 * Kills two gateways again and again while clients send requests with idempotency keys, and repeat each one until it
 * succeeds. Each record must be in the topic once, where the response says.
 *
 * The environment variables KILLS (default 4) and SEED are optional.
 */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { seededRandom } from '@skarab/base';
import { Kafka, text } from '@skarab/client';
import { simulateDelay } from '../../harness/delays.ts';
import { until } from '../../harness/eventually.ts';
import { freePorts } from '../../harness/ports.ts';
import { startBroker } from '../../harness/raw-client/brokers.ts';
import { SEED } from '../../harness/seeds.ts';
import { ProgramProcess } from '../../interop/program-process.ts';
import { brokerUnderTest } from './broker-under-test.ts';

const KILLS = Number(process.env['KILLS'] ?? 4);
const TOPIC = 'payments';
const PARTITIONS = [0, 1, 2];
const PAUSE_MS = 50;
/** How long a client waits until it repeats a request elsewhere. */
const PATIENCE_MS = 1000;
/** Records that are written between two kills. */
const PROGRESS = 20;
const skarab = fileURLToPath(new URL('../../../bin/skarab', import.meta.url));

class Client {
  /** The place of each record, such as `0-17`, by its value. */
  readonly written = new Map<string, string>();
  readonly #name: string;
  /** Each request is repeated at the next one. */
  readonly #gateways: readonly string[];

  constructor(name: string, gateways: readonly string[]) {
    this.#name = name;
    this.#gateways = gateways;
  }

  /** Finishes its last request after `signal` is aborted. */
  async run(signal: AbortSignal): Promise<void> {
    for (let i = 0; !signal.aborted; i++) {
      const key = `${this.#name}-${i}`;
      const values = [`${key}-first`, `${key}-second`];
      const places = await this.#write(key, values);
      for (const [n, value] of values.entries()) this.written.set(value, places[n]!);
    }
  }

  async #write(key: string, values: readonly string[]): Promise<string[]> {
    const request = {
      method: 'POST',
      body: JSON.stringify(values.map((value) => ({ text: value }))),
      headers: { 'content-type': 'application/json', 'idempotency-key': key },
    };
    for (let attempt = 0; ; attempt++) {
      const gateway = this.#gateways[attempt % this.#gateways.length]!;
      const isFaithful = this.#gateways.length === 1;
      const signal = isFaithful ? null : AbortSignal.timeout(PATIENCE_MS);
      const url = `http://${gateway}/v1/topics/${TOPIC}/batch`;
      const places = await fetch(url, { ...request, signal }).then(placesIn, () => undefined);
      if (places !== undefined) return places;
      await simulateDelay(PAUSE_MS);
    }
  }
}

/** Returns undefined if the outcome is unknown. */
async function placesIn(response: Response): Promise<string[] | undefined> {
  const body = await response.text().catch(() => undefined);
  if (body === undefined || response.status === 503) return undefined;
  assert.equal(response.status, 200, body);
  const { records } = JSON.parse(body) as { records: { partition: number; offset: number }[] };
  return records.map(({ partition, offset }) => `${partition}-${offset}`);
}

/** Returns the value and the place of each committed record. */
async function readAll(kafka: Kafka): Promise<[value: string, place: string][]> {
  await using producer = kafka.producer({ value: text });
  for (const partition of PARTITIONS) await producer.send({ topic: TOPIC, partition, value: 'end' });
  await using consumer = kafka.consumer({ value: text, isolationLevel: 'read_committed' });
  consumer.assign(PARTITIONS.map((partition) => ({ topic: TOPIC, partition, offset: 0 })));
  const found: [string, string][] = [];
  let ends = 0;
  for await (const { partition, offset, value } of consumer) {
    if (value !== 'end') found.push([String(value), `${partition}-${offset}`]);
    else if (++ends === PARTITIONS.length) break;
  }
  return found;
}

function startGateway(t: TestContext, bootstrapServers: string, address: string): ProgramProcess {
  return new ProgramProcess(t, skarab, ['gateway', '--bootstrap-server', bootstrapServers, '--listen-addr', address]);
}

test(`requests with idempotency keys are written once while gateways are killed ${KILLS} times`, async (t) => {
  t.diagnostic(`SEED=${SEED}`);
  const random = seededRandom(SEED);
  const broker = await startBroker(t, await brokerUnderTest());
  const bootstrapServers = `127.0.0.1:${broker.port}`;
  const kafka = new Kafka({ bootstrapServers });
  await using admin = kafka.admin();
  await admin.createTopics({ name: TOPIC, partitions: PARTITIONS.length });

  const addresses = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
  const [one, other] = addresses as [string, string];
  const gateways = addresses.map((address) => startGateway(t, bootstrapServers, address));
  const routes = [[one], [other], [one, other], [other, one], [one, other], [other, one]];
  const clients = routes.map((route, i) => new Client(`client${i}`, route));
  const stop = new AbortController();
  const load = Promise.all(clients.map((client) => client.run(stop.signal)));
  const count = (): number => clients.reduce((sum, { written }) => sum + written.size, 0);

  for (let kills = 0; ; kills++) {
    const before = count();
    await Promise.race([until(() => count() >= before + PROGRESS), load]);
    if (kills === KILLS) break;
    await simulateDelay(random.int(200));
    const victim = random.int(gateways.length);
    await gateways[victim]!.kill();
    gateways[victim] = startGateway(t, bootstrapServers, addresses[victim]!);
  }

  stop.abort();
  await load;
  const acknowledged = clients.flatMap(({ written }) => [...written]);
  t.diagnostic(`${acknowledged.length} records`);
  assert.deepEqual((await readAll(kafka)).toSorted(), acknowledged.toSorted());
});
