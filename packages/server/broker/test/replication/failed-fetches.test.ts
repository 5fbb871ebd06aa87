import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Logger, silentLogger } from '@skarab/base';
import { Simulation } from './simulation.ts';

test('a follower warns once its fetches have failed for ten seconds, and again only after as long', async (t) => {
  let warnings = 0;
  const logger: Logger = {
    ...silentLogger,
    warn: (_fields, message) => {
      if (message.startsWith('a follower keeps failing')) warnings++;
    },
    child: () => logger,
  };
  const properties = {
    'replica.socket.timeout.ms': '1000',
    'socket.connection.setup.timeout.ms': '1000',
    'socket.connection.setup.timeout.max.ms': '1000',
  };
  const simulation = await Simulation.start({ seed: 1, brokers: 2, properties, more: () => ({ logger }) });
  const { cluster } = simulation;
  t.after(() => simulation.run(cluster.close()));
  await simulation.run(cluster.createTopic({ topic: 'orders', partitions: 1, replicationFactor: 2 }));

  cluster.partition(1, 2);
  await simulation.pass(9000);
  assert.equal(warnings, 0);
  await simulation.pass(9000);
  assert.equal(warnings, 1);

  cluster.heal();
  await simulation.pass(15_000);
  assert.equal(warnings, 1);
});
