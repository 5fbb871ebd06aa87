/** Authentication providers that were written for kafkajs: here those of kafkajs itself. */
import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { ApiError, ErrorCode } from '@skarab/protocol';
import { openKafka } from '../src/kafka-config.ts';
import { consoleLogCreator, createLogger, logLevel } from '../src/logger.ts';
import { awsSasl, type Mechanism, providedSasl } from '../src/provided-sasl.ts';

const require = createRequire(import.meta.url);
const logger = createLogger(logLevel.NOTHING, consoleLogCreator);
const credentials = { username: 'anna', password: 'secret' };

function begin(mechanism: string, file: string, sasl: object = credentials) {
  const provider = require(`kafkajs/src/broker/saslAuthenticator/${file}`) as (sasl: object) => unknown;
  const authenticationProvider = provider(sasl) as Mechanism['authenticationProvider'];
  return providedSasl({ mechanism, authenticationProvider }, logger).begin('localhost');
}

test('sends the messages of a provider, until it has finished', async () => {
  const exchange = begin('plain', 'plain');
  assert.equal(String(await exchange.respond(Buffer.alloc(0))), '\0anna\0secret');
  assert.equal(await exchange.respond(Buffer.alloc(0)), undefined);
});

test('passes responses to the provider, and fails with it', async () => {
  const exchange = begin('scram-sha-256', 'scram256');
  const first = String(await exchange.respond(Buffer.alloc(0)));
  const nonce = /^n,,n=anna,r=(.+)$/.exec(first)![1];
  const final = String(await exchange.respond(Buffer.from(`r=${nonce}xyz,s=c2FsdA==,i=4096`)));
  assert.ok(final.startsWith(`c=biws,r=${nonce}xyz,p=`), final);
  await assert.rejects(exchange.respond(Buffer.from('v=d3Jvbmc=')), { name: 'KafkaJSSASLAuthenticationError' });
});

test('encodes the credentials of AWS like kafkajs', async () => {
  const aws = { authorizationIdentity: 'id', accessKeyId: 'key', secretAccessKey: 'secret' };
  const ours = awsSasl(aws).begin('localhost');
  const [expected, actual] = await Promise.all(
    [begin('aws', 'awsIam', { ...aws }), ours].map((exchange) => exchange.respond(Buffer.alloc(0))),
  );
  assert.deepEqual(actual, expected);
  assert.equal(await ours.respond(Buffer.alloc(0)), undefined);
});

/** Begins an exchange whose provider calls `saslAuthenticate` in its own way. */
const beginWith = (authenticate: (send: () => Promise<unknown>) => Promise<void>) =>
  providedSasl(
    {
      mechanism: 'custom',
      authenticationProvider: ({ saslAuthenticate }) => ({
        authenticate: () => authenticate(() => saslAuthenticate({ request: { encode: () => Buffer.alloc(5) } })),
      }),
    },
    logger,
  ).begin('localhost');

test('fails if the provider has given up before the broker responds', async () => {
  const exchange = beginWith(async (send) => {
    void send();
    await setImmediate();
    throw new Error('too late');
  });
  assert.equal((await exchange.respond(Buffer.alloc(0)))?.length, 1);
  await setImmediate();
  await assert.rejects(exchange.respond(Buffer.alloc(0)), { message: 'too late' });
});

test('lets the provider handle the rejection of its credentials', async () => {
  const caught: unknown[] = [];
  const exchange = beginWith((send) =>
    send().then(
      () => {},
      (error) => void caught.push(error.type),
    ),
  );
  await exchange.respond(Buffer.alloc(0));
  exchange.onFailed?.(new ApiError(ErrorCode.SASL_AUTHENTICATION_FAILED));
  await setImmediate();
  assert.deepEqual(caught, ['SASL_AUTHENTICATION_FAILED']);
});

test('accepts the mechanism of AWS in any case', async () => {
  const aws = { authorizationIdentity: 'id', accessKeyId: 'key', secretAccessKey: 'secret' };
  const sasl = { mechanism: 'AWS' as 'aws', ...aws };
  const kafka = await openKafka({ brokers: ['localhost:1'], sasl }, logger, () => {});
  kafka.open({}, false).cluster.close();
});
