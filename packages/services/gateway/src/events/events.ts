import * as v from 'valibot';
import type { Feature, GatewayContext } from '../context/gateway-context.ts';
import type { KeyedWrites } from '../idempotency/keyed-writes.ts';
import { kafkaRoutes } from '../requests/kafka-route.ts';
import type { TopicStreams } from '../streams/topic-streams.ts';
import { produceRoutes } from './produce-routes.ts';
import { streamRoutes } from './stream-routes.ts';

/** The `/v1` feature that produces records over HTTP, and streams them with server-sent events or WebSockets. */
export function events(context: GatewayContext, keyedWrites: KeyedWrites, streams: TopicStreams): Feature {
  const { routes = [], sockets = [] } = streamRoutes(context, streams);
  const route = kafkaRoutes(context.clock);
  const returns = v.object({ topics: v.array(v.string()) });
  const topics = route('GET /topics', 'Lists the topics that the caller may see', { returns }, async ({ caller }) => ({
    topics: (await context.clients.of(caller).admin().listTopics()).map(({ name }) => name).sort(),
  }));
  return { routes: [topics, ...produceRoutes(context, keyedWrites), ...routes], sockets };
}
