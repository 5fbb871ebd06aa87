/** The cluster for tests that call methods in random order. */
import { test } from 'node:test';
import { type Kafka, text } from '@skarab/client';
import { seeds } from '../../../../tests/harness/seeds.ts';
import { RandomCalls } from '../src/clients/random-calls.ts';
import { SimClient } from '../src/clients/sim-client.ts';
import { Simulation } from '../src/cluster/simulation.ts';

export const CALLS = 150;
export const RECORDS = 200;
export const LIMIT_MS = 120_000;
export const topic = 'calls';
export const partitions = [0, 1].map((partition) => ({ topic, partition }));

const ONE_NODE = {
  'default.replication.factor': '1',
  'min.insync.replicas': '1',
  'offsets.topic.replication.factor': '1',
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
  'transaction.state.log.num.partitions': '1',
  'share.coordinator.state.topic.replication.factor': '1',
  'share.coordinator.state.topic.min.isr': '1',
  'share.coordinator.state.topic.num.partitions': '1',
  'group.initial.rebalance.delay.ms': '0',
  'group.share.delivery.count.limit': '10',
};

export interface World {
  readonly kafka: Kafka;
  readonly calls: RandomCalls;
  readonly client: SimClient;
  readonly chance: (share: number) => boolean;
  readonly wait: <Result>(work: Promise<Result>) => Promise<Result>;
}

export function testSeeds(name: string, scenario: (world: World) => Promise<void>): void {
  test(name, async () => {
    for (const seed of seeds(4)) {
      const simulation = await Simulation.start({ seed, nodes: 1, properties: ONE_NODE });
      const client = new SimClient(simulation, 100);
      const kafka = client.kafka();
      const wait = <Result>(work: Promise<Result>) => simulation.run(name, work, LIMIT_MS);
      const chance = (share: number) => simulation.random.next() < share;
      try {
        await wait(kafka.admin().createTopics({ name: topic, partitions: 2 }));
        await scenario({ kafka, client, calls: new RandomCalls(simulation), chance, wait });
      } catch (cause) {
        throw new Error(`SEED=${seed}: ${cause}`, { cause });
      } finally {
        client.kill();
        simulation.close();
      }
    }
  });
}

/** Returns the committed values of the first partition. */
export async function readAll({ kafka, wait }: World): Promise<string[]> {
  const consumer = kafka.consumer({ value: text, isolationLevel: 'read_committed' });
  consumer.assign([{ topic, partition: 0, offset: 0 }]);
  const read = async (): Promise<string[]> => {
    await kafka.producer().send({ topic, partition: 0, value: 'end' });
    const values: string[] = [];
    for await (const { value } of consumer) {
      if (value === 'end') break;
      values.push(value!);
    }
    return values;
  };
  return await wait(read());
}

/** Writes the values PARTITION-OFFSET. */
export async function fill({ kafka, wait }: World): Promise<void> {
  const producer = kafka.producer({ batchSize: 200 });
  for (let i = 0; i < RECORDS; i++) producer.write({ topic, partition: i % 2, value: `${i % 2}-${i >> 1}` });
  await wait(producer.close());
}
