/**
 * Streams the records of a topic as they are produced:
 *
 * ```
 * GET /v1/topics/TOPIC/records?from=earliest     server-sent events, or a WebSocket
 * ```
 * Each event has an ID from which a later request can resume without missing or repeating a record.
 */

import type { HttpRequest, SocketRoute, WebSocketChannel } from '@skarab/http';
import { asIs, checkParameters, checkQuery, integer, noted, orDigits, type QueryOf } from '@skarab/http/api';
import * as v from 'valibot';
import type { Feature, GatewayContext } from '../context/gateway-context.ts';
import { recordToEvent } from '../records/cloud-event.ts';
import type { StreamRecord } from '../records/stream-record.ts';
import { toErrorBody, toRestError } from '../requests/kafka-failure.ts';
import { kafkaRoutes, toV1Error } from '../requests/kafka-route.ts';
import { untilExpired } from '../requests/stream-ends.ts';
import type { OpenStream, TopicStreams } from '../streams/topic-streams.ts';
import { recordFilter } from './record-filter.ts';

const QUERY = {
  from: v.optional(noted('`earliest`, `latest`, a time, or the ID of the last event', v.string()), 'latest'),
  limit: v.optional(noted('Ends the stream after this many records. Default: it has no end', orDigits(integer(1)))),
  format: v.optional(v.picklist(['json', 'cloudevents'], 'must be json or cloudevents'), 'json'),
  key: v.optional(noted('Selects the records with this key', v.string())),
  'header.NAME': v.optional(noted('Selects the records with this value of the header NAME', v.string())),
};
type Query = QueryOf<typeof QUERY>;

const STREAM = {
  query: QUERY,
  headers: { 'Last-Event-ID': 'Continues after this event' },
  returns: noted('Server-sent events, or messages of a WebSocket. The data of each is a record', v.string()),
  responseTypes: ['text/event-stream'],
};
const HEADERS = {
  'content-type': 'text/event-stream',
  'cache-control': 'no-store',
  // This header keeps nginx from buffering the events.
  'x-accel-buffering': 'no',
};
const RETRY_MS = 1000;

interface CallerStream extends OpenStream {
  /**
   * The batches of records. The iteration ends when the client disconnects, and throws when the caller's credentials
   * expire.
   */
  readonly batches: AsyncIterable<readonly StreamRecord[]>;
}

export function streamRoutes(context: GatewayContext, streams: TopicStreams): Feature {
  const open = async ({ caller, params, headers, signal }: HttpRequest, query: Query): Promise<CallerStream> => {
    const from = headers['last-event-id'] ?? query.from;
    const stream = await streams.open(caller, params['topic']!, String(from));
    if (signal.aborted) stream.close();
    signal.addEventListener('abort', stream.close, { once: true });
    return { ...stream, batches: untilExpired(stream.cursor.batches(signal), caller, context.clock) };
  };

  /**
   * Returns a function that renders a record in the requested format, or returns undefined if the request's filter
   * excludes the record.
   */
  const renderer = (request: HttpRequest, { format }: Query): Render => {
    const { query, params } = request;
    const isWanted = recordFilter(query);
    if (format === 'json') return (found) => (isWanted(found) ? found.json : undefined);
    const source = `${context.baseUrl(request)}/v1/topics/${encodeURIComponent(params['topic']!)}`;
    return (found) => (isWanted(found) ? recordToEvent(found.record, source, found.decoded) : undefined);
  };

  const route = kafkaRoutes(context.clock);
  const events = route('GET /topics/:topic/records', 'Streams records', STREAM, async (request, { query }) => {
    const body =
      request.method === 'HEAD' ? '' : renderEvents(await open(request, query), renderer(request, query), query);
    return asIs({ status: 200, headers: HEADERS, body });
  });

  const socket: SocketRoute = {
    path: events.path,
    connect: async (request, channel) => {
      checkParameters(QUERY, request.query);
      const query = checkQuery(QUERY, request.query);
      const stream = await open(request, query).catch((error: unknown) => {
        throw toV1Error(error, request) ?? error;
      });
      void ignoreMessages(channel);
      await sendAll(stream, renderer(request, query), query, request.signal, channel);
    },
  };
  return { routes: [events], sockets: [socket] };
}

type Render = (record: StreamRecord) => string | undefined;

/** Yields server-sent events, as one string for each batch of records. */
async function* renderEvents(stream: CallerStream, render: Render, { limit }: Query): AsyncGenerator<string> {
  const { cursor } = stream;
  let count = 0;

  try {
    // Send the starting position first, as an event without data. The client does not dispatch such an event, but
    // remembers its ID. Source: HTML Standard, 9.2.6.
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
      // If no record matched, send an event with only an ID. This also keeps proxies from closing an idle connection.
      yield text === '' ? `id: ${cursor.id}\n\n` : text;
      if (count === limit) return;
    }
  } catch (error) {
    yield `event: failure\ndata: ${JSON.stringify(toErrorBody(error))}\n\n`;
  } finally {
    stream.close();
  }
}

async function sendAll(
  stream: CallerStream,
  render: Render,
  { limit }: Query,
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
    throw toRestError(error) ?? error;
  } finally {
    stream.close();
  }
}

/** Discards the client's messages. If they were not read, the server would not notice that the client has gone. */
async function ignoreMessages(channel: WebSocketChannel): Promise<void> {
  for await (const _ of channel.messages());
}
