import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger, systemClock } from '@skarab/base';
import type { ControllerApi } from '@skarab/metadata';
import {
  ApiKey,
  decodeCreateTopicsResponse,
  decodeResponseFrame,
  type EnvelopeResponse,
  ErrorCode,
  encodeCreateTopicsRequest,
  encodeRequestFrame,
  newCreatableTopic,
  newCreatableTopicResult,
  newCreateTopicsRequest,
  newCreateTopicsResponse,
  newEnvelopeRequest,
} from '@skarab/protocol';
import { ANONYMOUS, allowAllAuthorizer, encodePrincipal } from '@skarab/security';
import { RequestContext } from '../dispatch/request-context.ts';
import { ServedApis } from '../dispatch/served-apis.ts';
import { createTopicsHandler } from './19-create-topics.ts';
import { envelopeHandler } from './58-envelope.ts';

const VERSION = 7;
const LENGTH_BYTES = 4;

test('returns UNKNOWN_SERVER_ERROR in the inner response if that cannot be encoded', async () => {
  const name = 'Q'.repeat(32_767);
  const controller = {
    createTopics: async () =>
      newCreateTopicsResponse({
        topics: [newCreatableTopicResult({ name, errorCode: 17, errorMessage: `'${name}' is too long` })],
      }),
  } as unknown as ControllerApi;
  const apis = new ServedApis(false);
  apis.register([createTopicsHandler(controller)]);

  const authorizer = allowAllAuthorizer;
  const handler = envelopeHandler({ apis, authorizer, clock: systemClock, logger: silentLogger });
  const header = { requestApiKey: ApiKey.CREATE_TOPICS, requestApiVersion: VERSION, correlationId: 5, clientId: 'c' };
  const inner = newCreateTopicsRequest({ topics: [newCreatableTopic({ name })] });
  const frame = encodeRequestFrame(header, encodeCreateTopicsRequest, inner) as Uint8Array[];

  const envelope = newEnvelopeRequest({
    requestData: Buffer.concat(frame).subarray(LENGTH_BYTES),
    requestPrincipal: encodePrincipal({ type: 'User', name: 'alice' }),
    clientHostAddress: Uint8Array.of(127, 0, 0, 1),
  });
  const outer = { apiKey: ApiKey.ENVELOPE, apiVersion: 0, correlationId: 1, clientId: null, frameBytes: 0 };
  const context = new RequestContext({ principal: ANONYMOUS } as never, outer, authorizer, systemClock, silentLogger);
  const { errorCode, responseData } = (await handler.handle(context, envelope)) as EnvelopeResponse;
  assert.equal(errorCode, ErrorCode.NONE);

  const { body } = decodeResponseFrame(responseData!, ApiKey.CREATE_TOPICS, VERSION);
  const { topics } = decodeCreateTopicsResponse(body, VERSION);
  assert.deepEqual(
    topics.map((topic) => [topic.name, topic.errorCode, topic.errorMessage]),
    [[name, ErrorCode.UNKNOWN_SERVER_ERROR, null]],
  );
});
