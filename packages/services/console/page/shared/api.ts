/** The browser's HTTP client for the console's API. */

import type { Failure } from '../../src/api/common.ts';
import type { TopicDetails } from '../../src/api/topics.ts';
import { currentRoute, type Query, queryText } from './route.ts';

export class RequestError extends Error implements Failure {
  readonly advice: string | undefined;
  readonly status: number;

  constructor({ message, advice }: Failure, status = 0) {
    // Capitalize the message, because the Kafka client's messages start in lower case.
    super(message.replace(/^[a-z](?=[a-z]* )/, (letter) => letter.toUpperCase()));
    this.advice = advice;
    this.status = status;
  }
}

const UNREACHABLE = { message: 'The console does not respond.', advice: 'Check that it runs and that you reach it.' };

/** Whether a change may have been made despite this failure, because a response was lost somewhere on its way. */
export const isInDoubt = ({ status, message }: RequestError): boolean =>
  message === UNREACHABLE.message || (status >= 500 && !message.includes('nothing was changed'));

/**
 * The page's event bus. It fires `login` when the session may have ended, and `change` after the user has changed
 * something in the cluster.
 */
export const events = new EventTarget();

/** A proxy or the browser could take such a name for a part of the path, so it is encoded twice. */
const FRAGILE_NAME = /[/\\]|^\.\.?$/;

/** Returns the API URL for a path below the currently selected cluster. */
export function urlOf(path: readonly (string | number)[], query: Query = {}): string {
  const names = [currentRoute().cluster, ...path].map(String);
  const isFragile = names.some((name) => FRAGILE_NAME.test(name));
  const escaped = isFragile ? names.map((name) => encodeURIComponent(name).replaceAll('.', '%2E')) : names;
  return `api/clusters/${escaped.map(encodeURIComponent).join('/')}${queryText({ ...query, encoded: isFragile && 'twice' })}`;
}

/** Returns the URL for a change of a topic. The server rejects the change if the topic has been created again. */
export const changeUrlOf = ({ name, topicId }: Pick<TopicDetails, 'name' | 'topicId'>, ...path: string[]): string =>
  urlOf(['topics', name, ...path], { topicId });

/**
 * Converts any error to a `RequestError`. A TypeError means a lost connection, because that is how `fetch` and its
 * streams report one.
 */
export function toRequestError(error: unknown): RequestError {
  if (error instanceof RequestError) return error;
  const isLost = error instanceof TypeError || (error as Error).name === 'TimeoutError';
  return new RequestError(isLost ? UNREACHABLE : { message: (error as Error).message });
}

export async function send(method: string, url: string, body: unknown, signal: AbortSignal | null): Promise<Response> {
  const headers = { 'content-type': 'application/json', 'x-skarab-confirmed': 'true' };
  const content = method === 'GET' ? {} : { headers, body: JSON.stringify(body ?? {}) };
  const response = await fetch(url, { method, signal, ...content });
  if (response.ok) return response;
  const { status } = response;
  if (status === 401 && url !== 'api/session') events.dispatchEvent(new Event('login'));
  const failure = await response
    .json()
    .catch(() => ({ ...UNREACHABLE, message: `The response has status ${status}.` }));
  throw new RequestError(failure, status);
}

export async function request<Result>(
  method: string,
  url: string,
  body?: unknown,
  signal?: AbortSignal,
): Promise<Result> {
  const text = await (await send(method, url, body, signal ?? null)).text();
  return text === '' ? (undefined as Result) : JSON.parse(text);
}

/**
 * Yields the events of a streaming NDJSON response, up to the `end` event.
 *
 * @throws RequestError if the request fails, or if the response ends early.
 */
export async function* streamEvents<Progress extends { readonly type: 'progress' | 'end' }>(
  method: string,
  url: string,
  body: unknown,
  signal: AbortSignal,
): AsyncGenerator<Progress> {
  const reader = (await send(method, url, body, signal)).body!.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';

  for (let piece = await reader.read(); !piece.done; piece = await reader.read()) {
    const lines = (rest + piece.value).split('\n');
    rest = lines.pop()!;
    for (const line of lines) {
      const event: Progress | ({ readonly type: 'failure' } & Failure) = JSON.parse(line);
      if ('message' in event) {
        // The stream may have failed because the session has ended. Fire `login`, so that the app checks the session.
        events.dispatchEvent(new Event('login'));
        throw new RequestError(event);
      }
      signal.throwIfAborted();
      yield event;
      if (event.type === 'end') return;
    }
  }

  throw new RequestError(UNREACHABLE);
}
