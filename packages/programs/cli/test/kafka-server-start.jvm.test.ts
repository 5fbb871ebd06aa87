/** Compares the errors of kafka-server-start for invalid configurations with the JVM's. */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { runProgram } from '@skarab/command-line/testing';
import { requireKafkaJvm } from '../../../../tests/harness/kafka-jvm/jvm.ts';
import { kafkaServerStart } from '../src/kafka-server-start/kafka-server-start.ts';
import { FakeServer } from './fake-node.ts';

const valid: Readonly<Record<string, string>> = {
  'process.roles': 'broker,controller',
  'node.id': '1',
  listeners: 'PLAINTEXT://localhost:19092,CONTROLLER://localhost:19093',
  'controller.listener.names': 'CONTROLLER',
  'controller.quorum.bootstrap.servers': 'localhost:19093',
};

/** Test name → changes to the valid configuration; null removes a property. */
const invalid: Readonly<Record<string, Readonly<Record<string, string | null>>>> = {
  'no roles': { 'process.roles': null },
  'an unknown role': { 'process.roles': 'broker,zookeeper' },
  'a role twice': { 'process.roles': 'broker,broker' },
  'no node id': { 'node.id': null },
  'a negative node id': { 'node.id': '-3' },
  'different node ID and broker ID': { 'broker.id': '2' },
  'no controller listener names': { 'controller.listener.names': null },
  'a missing controller listener': { 'controller.listener.names': 'OTHER' },
  'no quorum': { 'controller.quorum.bootstrap.servers': null },
  'voters without this node': {
    'controller.quorum.voters': '2@localhost:19093',
    'controller.quorum.bootstrap.servers': null,
  },
  'malformed voters': { 'controller.quorum.voters': 'localhost:19093' },
  'a listener without port': { listeners: 'PLAINTEXT://localhost' },
  'a listener twice': { listeners: 'PLAINTEXT://localhost:1,PLAINTEXT://localhost:2,CONTROLLER://localhost:3' },
  'a port twice': { listeners: 'PLAINTEXT://localhost:1,CONTROLLER://localhost:1' },
  'a listener without protocol': { listeners: 'OUTSIDE://localhost:1,CONTROLLER://localhost:2' },
  'an advertised wildcard': { 'advertised.listeners': 'PLAINTEXT://0.0.0.0:19092' },
  'an unknown advertised listener': { 'advertised.listeners': 'SSL://localhost:19092' },
  'an unknown inter-broker listener': { 'inter.broker.listener.name': 'NOPE' },
  'a controller listener as inter-broker listener': { 'inter.broker.listener.name': 'CONTROLLER' },
  'a malformed number': { 'num.partitions': 'many' },
  'a number that is too small': { 'num.network.threads': '0' },
  'a malformed boolean': { 'auto.create.topics.enable': 'yes' },
  'an unknown cleanup policy': { 'log.cleanup.policy': 'shred' },
  'an unknown codec': { 'compression.type': 'brotli' },
  'a retention of 0 ms': { 'log.retention.ms': '0' },
  'a fetch size below the minimum': { 'fetch.max.bytes': '1' },
  'a heartbeat interval above the maximum': {
    'group.consumer.heartbeat.interval.ms': '15000',
    'group.consumer.session.timeout.ms': '45000',
    'group.consumer.max.heartbeat.interval.ms': '10000',
  },
  'a request size below the minimum': { 'socket.request.max.bytes': '0' },
  'a fetch wait longer than the replica lag': {
    'replica.fetch.wait.max.ms': '50000',
    'replica.lag.time.max.ms': '30000',
  },
  'no log directory': { 'log.dirs': '' },
};

test('rejects invalid configurations with the JVM’s error texts', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;

  const tools = jvm.toolServer();
  t.after(() => tools.close());
  const directory = mkdtempSync(join(tmpdir(), 'invalid-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const program = kafkaServerStart(new FakeServer().loadStartNode);
  const file = join(directory, 'server.properties');

  for (const [name, changes] of Object.entries(invalid)) {
    const properties = Object.entries({ 'log.dirs': join(directory, 'data'), ...valid, ...changes });
    const lines = properties.flatMap(([key, value]) => (value === null ? [] : [`${key}=${value}\n`]));
    writeFileSync(file, lines.join(''));
    const essence = (text: string): string | undefined => /fatal exception .*\n(.*)/.exec(text)?.[1];
    const theirs = await tools.tool('server-start', [file]);
    const ours = await runProgram(program, [file], { endRequested: Promise.resolve('SIGTERM') });
    await t.test(name, () => {
      assert.deepEqual([ours.code, essence(ours.stdout)], [theirs.code, essence(theirs.stderr)]);
    });
  }
});
