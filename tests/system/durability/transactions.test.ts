/**
 * Kills a broker repeatedly during transactions. After each restart, every transaction must be either complete or
 * invisible.
 *
 * The environment variables KILLS (default 12) and SEED are optional.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { simulateDelay } from '../../harness/delays.ts';
import { connectTo, scratchDirectory, startBroker } from '../../harness/raw-client/brokers.ts';
import { SEED } from '../../harness/seeds.ts';
import { Bank } from './bank.ts';
import { brokerUnderTest } from './broker-under-test.ts';
import type { LoadControl } from './load.ts';

const KILLS = Number(process.env['KILLS'] ?? 12);

const properties = { 'broker.session.timeout.ms': '3000', 'broker.heartbeat.interval.ms': '500' };

test(`transactions stay atomic after ${KILLS} kills`, async (t) => {
  t.diagnostic(`SEED=${SEED}`);
  const random = seededRandom(SEED);
  const distribution = await brokerUnderTest();
  const dataDir = await scratchDirectory(t);
  const bank = new Bank(SEED);
  let kills = 0;
  let booked = 0;

  for (let isLast = false; !isLast; kills++) {
    isLast = kills === KILLS;
    const broker = await startBroker(t, distribution, { dataDir, format: kills === 0, properties });
    const client = await connectTo(t, broker.port);
    if (kills === 0) await bank.open(client);
    else {
      await bank.beginAll(client);
      booked = await bank.audit(client);
    }

    client.close();
    if (isLast) {
      await broker.stop();
      break;
    }

    const control: LoadControl = { stopped: false };
    const load = bank.run(broker.port, control);
    await Promise.race([simulateDelay(300 + random.int(700)), load]);
    await broker.kill();
    control.stopped = true;
    await load;
  }

  const outcomes = bank.clerks.flatMap((clerk) => clerk.outcomes);
  const count = (wanted: string): number => outcomes.filter((outcome) => outcome === wanted).length;
  t.diagnostic(`${booked} transfers committed, ${count('aborted')} aborted, ${count('open')} interrupted by a kill`);
  assert.equal(booked, count('committed'));
  assert(booked > 20 && count('aborted') > 5 && count('open') > 0, 'too few transactions');
});
