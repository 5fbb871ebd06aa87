import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { seededRandom, silentLogger, systemClock } from '@skarab/base';
import { KerberosLogin } from '../../host/kerberos/kerberos-login.ts';
import type { SaslExchange, SaslResult } from '../../sasl-mechanism.ts';
import { DerTag } from '../der/reader.ts';
import { encodeDer, encodeInteger } from '../der/writer.ts';
import type { ServiceTicket } from './ap-initiator.ts';
import { readServiceResponse, serviceRequest } from './ap-initiator.ts';
import { encodeFields, encodeText, encodeTime } from './asn1-types.ts';
import { encrypt } from './encryption.ts';
import { ContextToken, contextToken, readContextToken, unwrap, wrap } from './gss-token.ts';
import { gssapiExchange, RequestReplays } from './gssapi-exchange.ts';
import { Application, encodeEncrypted, encodeMessage, encodeName, KeyUsage } from './messages.ts';

const NOW_MS = 1_700_000_000_000;
const random = seededRandom(1);
const serviceKey = { type: 18, value: random.bytes(32) };
const sessionKey = { type: 18, value: random.bytes(32) };

interface TicketChanges {
  readonly service?: string;
  readonly endMs?: number;
  /** The client that the ticket is for, if another one uses it. */
  readonly owner?: string;
}

/** Issues a ticket like a KDC. */
function ticketOf(
  client: string,
  { service = 'kafka/host', endMs = NOW_MS + 1000, owner = client }: TicketChanges = {},
): ServiceTicket {
  const part = encodeMessage(Application.TICKET_PART, {
    1: encodeFields({
      0: encodeInteger(sessionKey.type),
      1: encodeDer(DerTag.OCTET_STRING, sessionKey.value),
    }),
    2: encodeText('R'),
    3: encodeName(owner),
    5: encodeTime(NOW_MS - 1000),
    7: encodeTime(endMs),
  });

  const ticket = encodeMessage(Application.TICKET, {
    0: encodeInteger(5),
    1: encodeText('R'),
    2: encodeName(service),
    3: encodeEncrypted(serviceKey.type, encrypt(serviceKey, KeyUsage.TICKET, part, random.bytes(16))),
  });
  return { client, realm: 'R', ticket, key: sessionKey, endMs };
}

class Server {
  readonly reasons: string[] = [];
  readonly #replays = new RequestReplays();

  begin(): SaslExchange {
    return gssapiExchange({
      keytab: () => [{ principal: 'kafka/host@R', version: 1, key: serviceKey }],
      service: 'kafka/host@R',
      permittedTypes: [18],
      userOf: (principal) => (principal === 'nobody@R' ? undefined : principal.replace('@R', '')),
      replays: this.#replays,
      newConfounder: () => random.bytes(16),
      nowMs: () => NOW_MS,
      onRejected: (reason) => this.reasons.push(reason),
    });
  }
}

function evaluate(exchange: SaslExchange, token: Uint8Array): SaslResult {
  let result: SaslResult | undefined;
  exchange.evaluate(token, (given) => {
    result = given;
  });
  return result!;
}

const tokenOf = (result: SaslResult): Uint8Array => (result.state === 'challenge' ? result.token : assert.fail());
const requestOf = (ticket: ServiceTicket, nowMs = NOW_MS): Uint8Array =>
  contextToken(ContextToken.REQUEST, serviceRequest(ticket, nowMs, random.bytes(16)));

function logIn(server: Server, ticket: ServiceTicket): SaslResult {
  const exchange = server.begin();
  const response = readContextToken(ContextToken.RESPONSE, tokenOf(evaluate(exchange, requestOf(ticket))));
  const context = readServiceResponse(response, ticket, NOW_MS);
  const offer = unwrap({ ...context, sentBy: 'acceptor' }, tokenOf(evaluate(exchange, new Uint8Array())));
  assert.deepEqual([...offer], [1, 0, 0, 0]);
  return evaluate(exchange, wrap({ ...context, sentBy: 'initiator' }, 0, offer));
}

test('client and server authenticate each other and agree on no security layer', () => {
  const result = logIn(new Server(), ticketOf('alice'));
  assert.deepEqual(result.state === 'complete' && result.principal, { type: 'User', name: 'alice' });
});

test('rejects a principal without a user name', () => {
  assert.deepEqual(logIn(new Server(), ticketOf('nobody')), { state: 'failed' });
});

test('rejects a repeated request, which another client may have recorded', () => {
  const server = new Server();
  const request = requestOf(ticketOf('alice'));
  assert.equal(evaluate(server.begin(), request).state, 'challenge');
  assert.equal(evaluate(server.begin(), request).state, 'failed');
  assert.deepEqual(server.reasons, ['repeated request of alice@R']);
});

test('rejects a repeated request whose unprotected bytes were changed', () => {
  const server = new Server();
  const request = serviceRequest(ticketOf('alice'), NOW_MS, random.bytes(16));
  assert.equal(evaluate(server.begin(), contextToken(ContextToken.REQUEST, request)).state, 'challenge');
  const padded = Buffer.concat([request, Buffer.of(0, 0)]);
  assert.equal(evaluate(server.begin(), contextToken(ContextToken.REQUEST, padded)).state, 'failed');
  assert.deepEqual(server.reasons, ['repeated request of alice@R']);
});

test('rejects a request that another listener has accepted', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'keytab-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const keytab = join(directory, 'kafka.keytab');
  const counted = (bytes: Uint8Array): number[] => [0, bytes.length, ...bytes];
  const name = [0, 2, ...['R', 'kafka', 'host'].flatMap((part) => counted(Buffer.from(part)))];
  const entry = [...name, ...new Uint8Array(8), 1, 0, serviceKey.type, ...counted(serviceKey.value)];
  writeFileSync(keytab, Uint8Array.of(5, 2, 0, 0, 0, entry.length, ...entry));
  const module = {
    name: 'Krb5LoginModule',
    options: new Map(Object.entries({ keyTab: keytab, principal: 'kafka/host@R' })),
  };
  const options = { systemProperties: new Map(), clock: systemClock, random, logger: silentLogger };
  const onNewListener = (): SaslExchange => new KerberosLogin(module, options).exchanges(['DEFAULT'])();
  const request = requestOf(ticketOf('alice', { endMs: Date.now() }), Date.now());
  assert.equal(evaluate(onNewListener(), request).state, 'challenge');
  assert.equal(evaluate(onNewListener(), request).state, 'failed');
});

for (const [what, request, reason] of [
  [
    'for another service',
    requestOf(ticketOf('alice', { service: 'http/host' })),
    /no key .* for the service http\/host@R/,
  ],
  ['that has expired', requestOf(ticketOf('alice', { endMs: NOW_MS - 400_000 })), /has expired/],
  ['of another client', requestOf(ticketOf('alice', { owner: 'bob' })), /ticket of bob@R is not for alice@R/],
  ['with an outdated request', requestOf(ticketOf('alice'), NOW_MS - 400_000), /clock of the client differs/],
] as const) {
  test(`rejects a ticket ${what}`, () => {
    const server = new Server();
    assert.deepEqual(evaluate(server.begin(), request), { state: 'failed' });
    assert.match(server.reasons[0] ?? '', reason);
  });
}

test('rejects malformed tokens', () => {
  const server = new Server();
  const request = requestOf(ticketOf('alice'));
  for (const token of [
    new Uint8Array(),
    request.subarray(0, 100),
    random.bytes(50),
    Buffer.from('`\x84\xff\xff\xff\xff'),
  ])
    assert.deepEqual(evaluate(server.begin(), token), { state: 'failed' });
});

test('stops parsing a token that consists of countless values', () => {
  const server = new Server();
  assert.deepEqual(evaluate(server.begin(), new Uint8Array(500_000)), { state: 'failed' });
  assert.match(server.reasons[0] ?? '', /too many DER values/);
});

test('remembers a bounded number of requests', () => {
  const replays = new RequestReplays(2);
  const request = (text: string): boolean => replays.has(Buffer.from(text), 0);
  assert.deepEqual([request('a'), request('b'), request('b'), request('c')], [false, false, true, false]);
  assert.equal(request('a'), false, 'the oldest is forgotten');
});
