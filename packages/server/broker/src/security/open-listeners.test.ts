import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BrokerConfig } from '@skarab/config';
import { openListeners } from './open-listeners.ts';

test('finds listeners beyond loopback that need neither SASL nor a certificate', () => {
  const protocols = { A: 'PLAINTEXT', B: 'PLAINTEXT', C: 'PLAINTEXT', D: 'SSL', E: 'SSL', F: 'SASL_PLAINTEXT' };
  const config = BrokerConfig.fromProperties(
    new Map([
      ['process.roles', 'broker'],
      ['node.id', '1'],
      ['controller.listener.names', 'X'],
      ['controller.quorum.bootstrap.servers', 'c:1'],
      ['listeners', 'A://127.0.0.1:1,B://:2,C://10.0.0.1:3,D://:4,E://:5,F://:6'],
      ['advertised.listeners', 'A://h:1,B://h:2,C://h:3,D://h:4,E://h:5,F://h:6'],
      ['inter.broker.listener.name', 'A'],
      [
        'listener.security.protocol.map',
        ['X:PLAINTEXT', ...Object.entries(protocols).map((pair) => pair.join(':'))].join(),
      ],
      ['listener.name.e.ssl.client.auth', 'required'],
    ]),
  );
  assert.deepEqual(openListeners(config.listeners.broker, config), ['B', 'C', 'D']);
});
