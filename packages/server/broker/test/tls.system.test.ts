import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '@skarab/base';
import { Listener, TlsAcceptor } from '@skarab/network';
import { CertificateAuthority } from '@skarab/network/testing';
import { Kafka, logLevel } from 'kafkajs';
import { startInMemoryNode } from '../../../../tests/harness/in-memory-node.ts';

test('a client produces and fetches over TLS', async (t) => {
  const testCa = new CertificateAuthority('test CA');
  const { transport } = new TlsAcceptor({
    options: testCa.issue('broker'),
    principalRules: 'DEFAULT',
    handshakeTimeoutMs: 5000,
    clock: systemClock,
  });
  const properties = { 'log.dirs': '/memory' };
  const node = await startInMemoryNode('/memory', properties, {
    listen: (options) => new Listener(options.name === 'PLAINTEXT' ? { ...options, transport } : options),
  });
  t.after(() => node.stop());

  const kafka = new Kafka({
    brokers: [`127.0.0.1:${node.port}`],
    ssl: { ca: testCa.cert, checkServerIdentity: () => undefined },
    logLevel: logLevel.NOTHING,
  });
  const producer = kafka.producer();
  await producer.connect();

  const value = 'x'.repeat(500_000);
  for (let i = 0; i < 4; i++) await producer.send({ topic: 'secret', messages: [{ value }] });
  await producer.disconnect();
  const consumer = kafka.consumer({ groupId: 'readers' });
  await consumer.connect();
  await consumer.subscribe({ topic: 'secret', fromBeginning: true });

  const { promise: received, resolve } = Promise.withResolvers<void>();
  let count = 0;
  await consumer.run({
    eachMessage: async ({ message }) => {
      assert.equal(String(message.value), value);
      if (++count === 4) resolve();
    },
  });
  await received;
  await consumer.disconnect();
});
