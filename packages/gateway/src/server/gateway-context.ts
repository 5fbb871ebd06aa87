import type { Clock, Logger } from '@skarab/base';
import type { HttpRequest, NodeRoute, Route, SocketRoute } from '@skarab/http';
import type { SchemaRegistry } from '@skarab/serde';
import type { KeyedWrites } from '../events/idempotency/keyed-writes.ts';
import type { TopicStreams } from '../events/streams/topic-streams.ts';
import type { TopicSchemas } from '../events/topic-schemas.ts';
import type { Queues } from '../queues/queues.ts';
import type { RestProxySettings } from '../rest-proxy/rest-proxy-settings.ts';
import type { WebhookOptions } from '../webhooks/webhook-options.ts';
import type { CallerClients } from './caller-clients.ts';
import type { GatewayNodes } from './gateway-nodes.ts';

/** What everything in the gateway may use. */
export interface GatewayContext {
  readonly clients: CallerClients;
  readonly nodes: GatewayNodes;
  /** Undefined without a schema registry. */
  readonly schemas: SchemaRegistry | undefined;
  /** Undefined without a schema registry. */
  readonly topicSchemas: TopicSchemas | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly restProxy: RestProxySettings;
  readonly webhooks: WebhookOptions;
  /** Returns the start of URLs in responses, such as `http://gateway:8082`. */
  baseUrl(request: HttpRequest): string;
}

/** Passed to every feature. They share what holds connections and leases. */
export interface FeatureContext extends GatewayContext {
  readonly streams: TopicStreams;
  readonly keyedWrites: KeyedWrites;
  readonly queues: Queues;
}

/** A part of the gateway with its own paths. */
export interface Feature {
  readonly routes?: readonly Route[];
  readonly sockets?: readonly SocketRoute[];
  readonly nodeRoutes?: readonly NodeRoute[];
  /** Ends everything that outlives a request. Never rejects. */
  close?(): Promise<void>;
}
