import { json } from '@skarab/http';
import { kafkaRoute } from '../requests/kafka-route.ts';
import type { Feature, FeatureContext } from '../server/gateway-context.ts';
import { webhooks } from '../webhooks/webhooks.ts';
import { produceRoutes } from './produce-routes.ts';
import { streamRoutes } from './streams/stream-routes.ts';

/** The feature that produces records with single requests, streams them, and serves webhooks. */
export function events(context: FeatureContext): Feature {
  const { keyedWrites, streams } = context;
  const parts = [streamRoutes(context, streams), webhooks(context, keyedWrites)];
  const topics = kafkaRoute('GET', '/v1/topics', 'Lists the topics that the caller may see', async ({ caller }) => {
    return json(200, {
      topics: (await context.clients.of(caller).admin().listTopics()).map(({ name }) => name).sort(),
    });
  });
  return {
    routes: [topics, ...produceRoutes(context, keyedWrites), ...parts.flatMap(({ routes = [] }) => routes)],
    sockets: parts.flatMap(({ sockets = [] }) => sockets),
    close: async () => {
      await Promise.all(parts.map((part) => part.close?.()));
    },
  };
}
