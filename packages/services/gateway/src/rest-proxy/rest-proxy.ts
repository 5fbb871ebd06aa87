import type { Feature, GatewayContext } from '../context/gateway-context.ts';
import { ConsumerInstances } from './consumers/consumer-instances.ts';
import { RecordFormats } from './record-format.ts';
import type { RestProxySettings } from './rest-proxy-settings.ts';
import { consumerRoutes } from './v2/consumer-routes.ts';
import { topicRoutes } from './v2/topic-routes.ts';
import { v3Routes } from './v3/v3-routes.ts';

/** The feature that serves the v2 and v3 APIs of Confluent's REST Proxy. */
export function restProxy(context: GatewayContext, settings: RestProxySettings): Feature {
  const { clock, logger } = context;
  const formats = new RecordFormats(context.schemas);
  const instances = new ConsumerInstances({ ...settings, clock, logger });
  context.metrics.gauge('gateway_consumer_instances', 'Consumer instances of the REST Proxy', () => instances.count);
  const routes = [
    ...topicRoutes(context, formats),
    ...consumerRoutes(context, instances, formats, settings),
    ...v3Routes(context, formats),
  ];
  return {
    routes: routes.map((route) => ({ ...route, acceptsEndSlash: route.method === 'POST' })),
    close: () => instances.close(),
  };
}
