export type { AnyApiHandler } from './dispatch/api-handler.ts';
export type { RequestInterceptor } from './dispatch/dispatcher.ts';
export type { LocalClient } from './dispatch/local-client.ts';
export type { RequestContext } from './dispatch/request-context.ts';
export { metricsCatalogue } from './metrics/metrics-catalogue.ts';
export type { BrokerServer } from './node/broker-server.ts';
export { KafkaNode, type KafkaNodeOptions } from './node/kafka-node.ts';
export type { NameService } from './readiness/advertised-name-check.ts';
