import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LevelledLogger, LogLevels, silentLogger } from '@skarab/base';
import { ApiKey } from '@skarab/protocol';
import { AuditedAuthorizer } from './audited-authorizer.ts';
import { type Action, allowAllAuthorizer, type RequestDetails } from './authorizer.ts';

const request: RequestDetails = {
  apiKey: ApiKey.PRODUCE,
  apiVersion: 9,
  correlationId: 1,
  clientId: 'client',
  listenerName: 'PLAINTEXT',
  securityProtocol: 'PLAINTEXT',
  connectionId: '127.0.0.1:9092-10.0.0.1:50000-0',
  clientSoftware: { name: 'unknown', version: 'unknown' },
};

const action: Action = {
  principal: { type: 'User', name: 'alice' },
  host: '10.0.0.1',
  operation: 'WRITE',
  resourceType: 'TOPIC',
  resourceName: 'orders',
  request,
  audit: 'always',
};

function audited(isAllowed: boolean) {
  const lines: unknown[] = [];
  const at = (level: string) => (fields: object, message: string) => void lines.push({ level, message, ...fields });
  const sink = { ...silentLogger, debug: at('debug'), info: at('info'), child: () => sink };
  const levels = new LogLevels('INFO');
  const inner = { ...allowAllAuthorizer, authorize: () => isAllowed, authorizeByResourceType: () => isAllowed };
  return { lines, levels, authorizer: new AuditedAuthorizer(inner, new LevelledLogger(sink, levels)) };
}

const fields = { principal: 'User:alice', host: '10.0.0.1', operation: 'WRITE', request: 'Produce' };

test('logs denials with user, address, operation and resource', () => {
  const { lines, authorizer } = audited(false);
  assert.equal(authorizer.authorize(action), false);
  assert.equal(authorizer.authorizeByResourceType(action), false);
  const denied = { level: 'info', message: 'denied', ...fields };
  assert.deepEqual(lines, [
    { ...denied, resource: 'TOPIC:orders' },
    { ...denied, resource: 'TOPIC:*' },
  ]);
});

test('logs allowed actions once the level of kafka.authorizer.logger is DEBUG', () => {
  const { lines, levels, authorizer } = audited(true);
  assert.equal(authorizer.authorize(action), true);
  assert.deepEqual(lines, []);
  levels.set('kafka.authorizer.logger', 'DEBUG');
  void authorizer.authorize(action);
  void authorizer.authorize({ ...action, audit: 'if allowed' });
  void authorizer.authorize({ ...action, audit: 'never' });
  const allowed = { level: 'debug', message: 'allowed', ...fields, resource: 'TOPIC:orders' };
  assert.deepEqual(lines, [allowed, allowed]);
});

test('does not log denials of what no client asked for', () => {
  const { lines, authorizer } = audited(false);
  void authorizer.authorize({ ...action, audit: 'if allowed' });
  void authorizer.authorize({ ...action, audit: 'never' });
  assert.deepEqual(lines, []);
});
