import type { Feature, GatewayContext } from '../context/gateway-context.ts';
import { events } from '../events/events.ts';
import { KeyedWrites } from '../idempotency/keyed-writes.ts';
import { queueRoutes } from '../queues/queue-routes.ts';
import { restProxy } from '../rest-proxy/rest-proxy.ts';
import type { RestProxySettings } from '../rest-proxy/rest-proxy-settings.ts';
import { rpc } from '../rpc/rpc.ts';
import { Queues } from '../share-groups/queues.ts';
import { TopicStreams } from '../streams/topic-streams.ts';
import type { WebhookOptions } from '../webhooks/webhook-options.ts';
import { webhooks } from '../webhooks/webhooks.ts';

interface FeatureOptions {
  readonly restProxy: RestProxySettings;
  readonly webhooks: WebhookOptions;
}

/**
 * Starts all features of the gateway, and the components that they share. A request goes to the first feature with a
 * matching route.
 */
export function startFeatures(context: GatewayContext, options: FeatureOptions): Feature[] {
  const streams = new TopicStreams(context);
  const keyedWrites = new KeyedWrites(context);
  const queues = new Queues(context);
  return [
    restProxy(context, options.restProxy),
    events(context, keyedWrites, streams),
    webhooks(context, keyedWrites, options.webhooks),
    queueRoutes(context, queues),
    rpc({ ...context, streams, keyedWrites, queues }),
    streams,
    keyedWrites,
    queues,
  ];
}
