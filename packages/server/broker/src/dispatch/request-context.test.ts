import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger, systemClock } from '@skarab/base';
import { ApiKey } from '@skarab/protocol';
import { type Action, ANONYMOUS, allowAllAuthorizer } from '@skarab/security';
import { RequestContext } from './request-context.ts';

test('asks the authorizer once for the partitions of a topic', () => {
  const actions: Action[] = [];
  const authorizer = {
    ...allowAllAuthorizer,
    authorize: (action: Action) => actions.push(action) > 0 && action.resourceName === 'a',
  };
  const header = { apiKey: ApiKey.FETCH, apiVersion: 12, correlationId: 1, clientId: null, frameBytes: 0 };
  const connection = { principal: ANONYMOUS, remoteAddress: '10.0.0.1' } as never;
  const context = new RequestContext(connection, header, authorizer, systemClock, silentLogger);
  const decisions = ['a', 'a', 'b', 'b'].map((topic) => context.isAuthorized('READ', 'TOPIC', topic));
  assert.deepEqual(decisions, [true, true, false, false]);
  assert.equal(context.isAuthorized('WRITE', 'TOPIC', 'b'), false);
  assert.deepEqual(
    actions.map(({ operation, resourceName }) => `${operation} ${resourceName}`),
    ['READ a', 'READ b', 'WRITE b'],
  );
});
