/**
 * Authentication by client certificates, and the authorization that follows from it, are the same with network threads.
 */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { CertificateAuthority } from '@skarab/network/testing';
import { ApiKey, apiCodecs, errorName, newCreatableTopic } from '@skarab/protocol';
import { renderPrometheus } from '@skarab/telemetry';
import { startInMemoryNode } from '../../../../tests/harness/in-memory-node.ts';
import { freePort } from '../../../../tests/harness/ports.ts';
import { RawClient } from '../../../../tests/harness/raw-client/raw-client.ts';

const ca = new CertificateAuthority('test CA');
const TOKEN_APIS = [
  ApiKey.CREATE_DELEGATION_TOKEN,
  ApiKey.RENEW_DELEGATION_TOKEN,
  ApiKey.EXPIRE_DELEGATION_TOKEN,
  ApiKey.DESCRIBE_DELEGATION_TOKEN,
];

interface Response {
  readonly errorCode: number;
  readonly principalName?: string;
  readonly topics?: readonly { readonly errorCode: number }[];
}

async function start(t: TestContext, cores: number) {
  const { cert, key } = ca.issue('broker');
  const [port, controllerPort, securePort] = [await freePort(), await freePort(), await freePort()];
  const listeners = `PLAINTEXT://127.0.0.1:${port},SSL://127.0.0.1:${securePort},CONTROLLER://127.0.0.1:${controllerPort}`;

  const properties = {
    'log.dirs': '/data',
    listeners,
    'advertised.listeners': listeners,
    'controller.quorum.bootstrap.servers': `127.0.0.1:${controllerPort}`,
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': key,
    'ssl.keystore.certificate.chain': cert,
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.certificates': ca.cert,
    'ssl.client.auth': 'requested',
    'ssl.principal.mapping.rules': 'RULE:^CN=(.*)$/$1/',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:admin',
    'delegation.token.secret.key': 'secret',
  };

  const node = await startInMemoryNode('/data', properties, { cores });
  t.after(() => node.stop());

  /** Sends a request with the certificate of `user`, or without one. */
  const call = async (user: string | undefined, apiKey: number, fields: object = {}): Promise<Response> => {
    const client = await RawClient.connect(securePort, { tls: user === undefined ? {} : ca.issue(user) });
    try {
      return await client.call<Response>(apiKey, 2, { ...apiCodecs.get(apiKey)!.request.create(), ...fields });
    } finally {
      client.close();
    }
  };
  const hasThreads = (): boolean =>
    [...renderPrometheus(node.metrics, () => 0)].join('').includes('thread="network-0"');
  return { call, hasThreads };
}

for (const cores of [1, 8]) {
  const where = cores === 1 ? 'on the event loop' : 'in network threads';

  test(`only a client with a certificate may use delegation tokens, with TLS ${where}`, async (t) => {
    const { call, hasThreads } = await start(t, cores);
    // Kafka compares by value, so a certificate with that name is anonymous too.
    for (const user of [undefined, 'ANONYMOUS']) {
      for (const apiKey of TOKEN_APIS)
        assert.equal(errorName((await call(user, apiKey)).errorCode), 'DELEGATION_TOKEN_REQUEST_NOT_ALLOWED');
    }

    const { errorCode, principalName } = await call('alice', ApiKey.CREATE_DELEGATION_TOKEN, { maxLifetimeMs: -1n });
    assert.deepEqual([errorCode, principalName, hasThreads()], [0, 'alice', cores > 1]);
  });

  test(`permissions follow the certificate, with TLS ${where}`, async (t) => {
    const { call } = await start(t, cores);
    const topics = [newCreatableTopic({ name: 't', numPartitions: 1, replicationFactor: 1 })];
    const errors: string[] = [];
    for (const user of [undefined, 'alice', 'admin'])
      errors.push(errorName((await call(user, ApiKey.CREATE_TOPICS, { topics })).topics![0]!.errorCode));
    assert.deepEqual(errors, ['TOPIC_AUTHORIZATION_FAILED', 'TOPIC_AUTHORIZATION_FAILED', 'NONE']);
  });
}
