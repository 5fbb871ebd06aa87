import { type TopicStreams } from '../streams/topic-streams.ts';
import { type KeyedWrites } from '../idempotency/keyed-writes.ts';
import { json } from '@skarab/http';
import { kafkaRoute } from '../requests/kafka-route.ts';
import type { Feature, GatewayContext } from '../context/gateway-context.ts';
import { produceRoutes } from './produce-routes.ts';
import { streamRoutes } from './stream-routes.ts';

/** The feature that produces records with single requests, and streams them. */
export function events(context: GatewayContext, keyedWrites: KeyedWrites, streams: TopicStreams): Feature {
  const { routes = [], sockets = [] } = streamRoutes(context, streams);
  const topics = kafkaRoute('GET', '/v1/topics', 'Lists the topics that the caller may see', async ({ caller }) => {
    return json(200, {
      topics: (await context.clients.of(caller).admin().listTopics()).map(({ name }) => name).sort(),
    });
  });
  return { routes: [topics, ...produceRoutes(context, keyedWrites), ...routes], sockets };
}
