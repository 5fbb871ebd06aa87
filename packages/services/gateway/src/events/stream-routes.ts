/**
 * Sends the records of a topic as they are written:
 *
 * ```
 * GET /v1/topics/TOPIC/records?from=earliest     server-sent events, or a WebSocket
 * ```
 * Each event has an ID with which another request continues exactly there.
 */
import { HttpError, type HttpRequest, type HttpResponse, type SocketRoute, type WebSocketChannel } from '@skarab/http';
import { restErrorOf } from '../requests/kafka-failure.ts';
import { checkParameters, kafkaRoute, v1ErrorOf } from '../requests/kafka-route.ts';
import { untilExpired } from '../requests/stream-ends.ts';
import type { Feature, GatewayContext } from '../context/gateway-context.ts';
import { recordToEvent } from '../records/cloud-event.ts';
import { recordFilter } from './record-filter.ts';
import type { StreamRecord } from '../records/stream-record.ts';
import type { OpenStream, TopicStreams } from '../streams/topic-streams.ts';

const PATH = '/v1/topics/:topic/records';
const HEADERS = {
  'content-type': 'text/event-stream',
  'cache-control': 'no-store',
  // This header keeps nginx from buffering the events.
  'x-accel-buffering': 'no',
};
const RETRY_MS = 1000;

interface CallerStream extends OpenStream {
  /** The batches of records. They end when the client leaves, and fail when the caller's credentials expire. */
  readonly batches: AsyncIterable<readonly StreamRecord[]>;
}

export function streamRoutes(context: GatewayContext, streams: TopicStreams): Feature {
  const open = async ({ caller, params, query, headers, signal }: HttpRequest): Promise<CallerStream> => {
    const from = headers['last-event-id'] ?? query.get('from') ?? 'latest';
    const stream = await streams.open(caller, params['topic']!, String(from));
    if (signal.aborted) stream.close();
    signal.addEventListener('abort', stream.close, { once: true });
    return { ...stream, batches: untilExpired(stream.cursor.batches(signal), caller, context.clock) };
  };
  /** Returns a function that renders a record in the requested format, or returns undefined if the request's filter excludes the record. */
  const renderer = (request: HttpRequest): ((record: StreamRecord) => string | undefined) => {
    const { query, params } = request;
    const isWanted = recordFilter(query);
    const format = query.get('format') ?? 'json';
    if (format === 'json') return (found) => (isWanted(found) ? found.json : undefined);
    if (format !== 'cloudevents') throw new HttpError(400, `format=${format} must be json or cloudevents`);
    const source = `${context.baseUrl(request)}/v1/topics/${encodeURIComponent(params['topic']!)}`;
    return (found) => (isWanted(found) ? recordToEvent(found.record, source, found.decoded) : undefined);
  };
  const events = kafkaRoute(
    'GET',
    PATH,
    'Streams records as server-sent events, or over a WebSocket',
    async (request): Promise<HttpResponse> => {
      const render = renderer(request);
      const limit = limitIn(request.query);
      if (request.method === 'HEAD') return { status: 200, headers: HEADERS, body: '' };
      return { status: 200, headers: HEADERS, body: eventsOf(await open(request), render, limit) };
    },
  );
  const socket: SocketRoute = {
    path: PATH,
    connect: async (request, channel) => {
      checkParameters('GET', PATH, request.query);
      const render = renderer(request);
      const limit = limitIn(request.query);
      const stream = await open(request).catch((error: unknown) => {
        throw v1ErrorOf(error, request) ?? error;
      });
      void ignoreMessages(channel);
      await sendAll(stream, render, limit, request.signal, channel);
    },
  };
  return { routes: [events], sockets: [socket] };
}

type Render = (record: StreamRecord) => string | undefined;

/** Returns after how many records the stream ends. Errors: HttpError 400. */
function limitIn(query: URLSearchParams): number {
  const text = query.get('limit');
  if (text === null) return Number.POSITIVE_INFINITY;
  if (/^[1-9]\d{0,14}$/.test(text)) return Number(text);
  throw new HttpError(400, `limit=${text} must be a whole number from 1`);
}

/** Yields server-sent events, with one piece of text for each batch of records. */
async function* eventsOf(stream: CallerStream, render: Render, limit: number): AsyncGenerator<string> {
  const { cursor } = stream;
  let count = 0;
  try {
    // An event without data is not dispatched, but its ID is remembered. Source: HTML Standard, 9.2.6.
    yield `retry: ${RETRY_MS}\nid: ${cursor.id}\n\n`;
    for await (const records of stream.batches) {
      let text = '';
      for (const record of records) {
        cursor.pass(record);
        const data = render(record);
        if (data === undefined) continue;
        text += `id: ${cursor.id}\ndata: ${data}\n\n`;
        if (++count === limit) break;
      }
      // An event with only an ID also keeps proxies from closing an idle connection.
      yield text === '' ? `id: ${cursor.id}\n\n` : text;
      if (count === limit) return;
    }
  } catch (error) {
    yield `event: failure\ndata: ${JSON.stringify(failureOf(error))}\n\n`;
  } finally {
    stream.close();
  }
}

async function sendAll(
  stream: CallerStream,
  render: Render,
  limit: number,
  signal: AbortSignal,
  channel: WebSocketChannel,
): Promise<void> {
  const { cursor } = stream;
  let count = 0;
  try {
    for await (const records of stream.batches)
      for (const record of records) {
        cursor.pass(record);
        const data = render(record);
        if (data !== undefined) await channel.send(`{"id":"${cursor.id}","record":${data}}`);
        if (signal.aborted || (data !== undefined && ++count === limit)) return;
      }
  } catch (error) {
    throw restErrorOf(error) ?? error;
  } finally {
    stream.close();
  }
}

/** Discards the client's messages. If they were not read, the server would not notice that the client has gone. */
async function ignoreMessages(channel: WebSocketChannel): Promise<void> {
  for await (const _ of channel.messages());
}

function failureOf(error: unknown): object {
  const { status, message } = restErrorOf(error) ?? new HttpError(500, 'internal error');
  return { error_code: status, message };
}
