/** Authentication tests that need a broker with SASL. */
import assert from 'node:assert/strict';
import { Kafka, type SaslOptions, text } from '@skarab/client';
import { take } from '@skarab/client/testing';
import { testOnBoth, testWithFaults } from '../../../../tests/harness/client-tests/both-brokers.ts';
import { eventually } from '../../../../tests/harness/eventually.ts';

testOnBoth('authenticates with a delegation token, as its owner', async (broker) => {
  await broker.createTopic({ topic: 'delegated' });
  const loginAs = (sasl: SaslOptions): Kafka => new Kafka({ bootstrapServers: broker.addressOf('LOGIN'), sasl });
  await using admin = loginAs({ mechanism: 'PLAIN', username: 'alice', password: 'secret' }).admin();
  const delegationToken = await admin.createDelegationToken();
  assert.equal(delegationToken.owner, 'User:alice');

  await eventually(async () => {
    await using holder = loginAs({ mechanism: 'SCRAM-SHA-256', delegationToken }).admin();
    await holder.listTopics();
  });

  const { tokenId, hmac } = delegationToken;
  for (const token of [delegationToken, { tokenId, hmac: hmac.toString('base64') }]) {
    await using producer = loginAs({ mechanism: 'SCRAM-SHA-256', delegationToken: token }).producer();
    assert.equal((await producer.send({ topic: 'delegated', value: 'x' })).topic, 'delegated');
  }

  await using forged = loginAs({
    mechanism: 'SCRAM-SHA-256',
    delegationToken: { tokenId, hmac: 'x' },
  }).producer();
  await assert.rejects(forged.send({ topic: 'delegated', value: 'x' }), { code: 'AUTHENTICATION' });
});

testWithFaults('a producer whose authentication fails during a commit does not continue', async (broker) => {
  await broker.createTopic({ topic: 'logged-out' });
  const claims = { sub: 'alice', exp: Math.floor(Date.now() / 1000) + 3600 };
  const token = `${[{ alg: 'none' }, claims].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.')}.`;
  let isDown = false;

  const login = async (): Promise<string> => {
    if (isDown) throw new Error('the identity provider is down');
    return token;
  };

  const kafka = new Kafka({
    bootstrapServers: broker.addressOf('LOGIN'),
    sasl: { mechanism: 'OAUTHBEARER', token: login },
  });
  await using producer = kafka.producer({ transactionalId: 'logged-out' });
  const pay = producer.transaction(async (transaction) => {
    await transaction.send({ topic: 'logged-out', value: 'lost' });
    isDown = true;
    broker.dropConnections();
  });
  await assert.rejects(pay, { code: 'AUTHENTICATION', fatal: true });

  isDown = false;
  // It would otherwise commit the transaction now, although the application repeats the work.
  await assert.rejects(producer.beginTransaction(), { code: 'AUTHENTICATION' });

  await using successor = kafka.producer({ transactionalId: 'logged-out' });
  await successor.transaction((transaction) => transaction.send({ topic: 'logged-out', value: 'paid' }));
  await using consumer = kafka.consumer({ value: text, isolationLevel: 'read_committed' });
  consumer.assign([{ topic: 'logged-out', partition: 0, offset: 0 }]);
  assert.deepEqual(await take(consumer, 1), ['paid']);
});
