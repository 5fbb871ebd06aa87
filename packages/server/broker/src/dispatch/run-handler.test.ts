/** Failures of handlers and encoders affect one client and never the process. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '@skarab/base';
import { ApiError, ErrorCode, metadataApi } from '@skarab/protocol';
import type { AnyApiHandler } from './api-handler.ts';
import type { RequestContext } from './request-context.ts';
import { type OnResponse, runHandler } from './run-handler.ts';

interface Message {
  readonly text: string;
}

const MAX_LENGTH = 10;

/** Rejects long texts as the message writer does, with an error that looks like the client's fault. */
function encode(message: object): Uint8Array[] {
  const { text } = message as Message;
  if (text.length > MAX_LENGTH) throw new ApiError(ErrorCode.INVALID_REQUEST, 'string is too long');
  return [Buffer.from(text)];
}

interface Outcome {
  readonly response: string | null | undefined;
  readonly error: unknown;
  readonly closed: readonly string[];
}

function run(handler: Partial<AnyApiHandler>, onResponse: OnResponse = () => {}): Promise<Outcome> {
  const closed: string[] = [];
  const context = { connection: { close: (reason: string) => closed.push(reason) } } as unknown as RequestContext;
  return new Promise((resolve) => {
    const handled = {
      handler: { api: metadataApi, ...handler } as AnyApiHandler,
      context,
      request: {},
      logger: silentLogger,
      encode,
    };
    runHandler(handled, (chunks, error) => {
      const response = chunks === undefined || chunks === null ? chunks : String(chunks[0]);
      setImmediate(() => resolve({ response, error, closed }));
      onResponse(chunks, error);
    });
  });
}

const failure = (_request: object, errorCode: ErrorCode): Message => ({ text: `error ${errorCode}` });
const long = { text: 'Q'.repeat(MAX_LENGTH + 1) };

for (const [name, handle] of [
  ['synchronous', () => long],
  ['asynchronous', async () => long],
] as const) {
  test(`responds UNKNOWN_SERVER_ERROR if the response of a ${name} handler cannot be encoded`, async () => {
    assert.equal((await run({ handle, failure })).response, 'error -1');
  });

  test(`has no response if the error of a ${name} handler cannot be encoded either`, async () => {
    const { response, error } = await run({ handle, failure: () => long });
    assert.equal(response, undefined);
    assert.match(String(error), /response cannot be encoded/);
  });

  test(`closes the connection if the response of a ${name} handler cannot be sent`, async () => {
    const fail = (): never => {
      throw new Error('cannot send');
    };
    const short = { text: 'short' };
    const { closed } = await run({ handle: () => (name === 'synchronous' ? short : handle()), failure }, fail);
    assert.equal(closed.length, 1);
  });
}

test('has no response if the API has no top-level error', async () => {
  const error = new ApiError(ErrorCode.NOT_CONTROLLER);
  assert.deepEqual(await run({ handle: () => Promise.reject(error) }), { response: undefined, error, closed: [] });
});
