/** Fetch sessions skip idle partitions, and no client can tell. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { seeds } from '../../../../tests/harness/seeds.ts';
import { SessionPartition } from '../src/fetch/session-partition.ts';
import { FetchScene, LAG_TIME_MS, SessionClient, TOPIC } from './fetch-scene.ts';

const PARTITIONS = 6;
const STEPS = 1000;
const AT_ONCE = { maxWaitMs: 0, minBytes: 1, maxBytes: 1 << 20 };

const clientsOf = (scene: FetchScene): SessionClient[] => [2, 3, -1].map((id) => new SessionClient(scene, id));

/** Returns what happened in each step of a random history. */
async function runHistory(seed: number): Promise<{ steps: string[]; reads: number }> {
  const random = seededRandom(seed);
  const scene = new FetchScene(PARTITIONS);
  const clients = clientsOf(scene);
  const steps: string[] = [];
  scene.quota.setRate(50);

  for (let step = 0; step < STEPS; step++) {
    const client = clients[random.int(clients.length)]!;
    const { index, log, leaderEpoch } = scene.partitions[random.int(PARTITIONS)]!;
    const rare = [
      () => client.forget(index),
      () => client.seek(index, log.highWatermark),
      () => client.seek(index, log.logStartOffset),
      () => log.maybeIncrementLogStartOffset(log.highWatermark),
      () => scene.register(index, { isr: [1, 3] }),
      () => scene.register(index, { leader: random.int(5) === 0 ? 2 : 1, leaderEpoch: leaderEpoch + 1 }),
      () => scene.quota.setThrottled(TOPIC, random.int(2) === 0 ? '*' : []),
      () => Object.assign(scene.image, { acls: { mayRead: random.int(4) > 0 } }),
    ];

    const choice = random.int(100);
    if (choice < 55)
      void client.fetch({
        maxWaitMs: 200 * random.int(3),
        minBytes: 1 + 100 * random.int(2),
        maxBytes: 1 + 150 * random.int(3),
      });
    else if (choice < 75) scene.clock.advance(random.int(LAG_TIME_MS / 2));
    else if (choice < 83) scene.append(index);
    else if (choice < 94) for (const partition of scene.partitions) partition.shrinkIsr();
    else rare[random.int(rare.length)]!();

    await scene.settle();
    steps.push(scene.events.splice(0).sort().join('; '));
  }
  return { steps, reads: scene.reads };
}

for (const seed of seeds(5)) {
  test(`responds and changes the ISR exactly as if it read all partitions (seed ${seed})`, async (t) => {
    const skipping = await runHistory(seed);
    t.mock.method(SessionPartition.prototype, 'becomeIdle', () => false);
    const scanning = await runHistory(seed);
    for (const [step, events] of scanning.steps.entries()) assert.equal(skipping.steps[step], events, `step ${step}`);
    assert.ok(skipping.reads < scanning.reads);
  });
}

async function readsForOneRecord(partitions: number): Promise<number> {
  const scene = new FetchScene(partitions);
  const clients = clientsOf(scene);
  const fetchAll = async (): Promise<void> => {
    for (let round = 0; round < 5; round++)
      for (const client of clients) await Promise.all([client.fetch(AT_ONCE), scene.settle()]);
  };
  await fetchAll();
  const before = scene.reads;
  scene.append(0);
  await fetchAll();
  assert.equal(scene.partitions[0]!.log.highWatermark, 1);
  return scene.reads - before;
}

test('reads no more partitions for a record beside a thousand idle ones', async () => {
  assert.equal(await readsForOneRecord(1001), await readsForOneRecord(1));
});
