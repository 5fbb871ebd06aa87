import type { Clock, Logger, Random } from '@skarab/base';
import type { HttpRequest, NodeRoute, Route, SocketRoute } from '@skarab/http';
import type { SchemaRegistry } from '@skarab/serde';
import type { CallerClients } from '@skarab/service/callers';
import type { MetricsRegistry } from '@skarab/telemetry';
import type { GatewayNodes } from '../nodes/gateway-nodes.ts';
import type { TopicSchemas } from '../records/topic-schemas.ts';

/** The dependencies that all features of the gateway share. */
export interface GatewayContext {
  readonly clients: CallerClients;
  readonly nodes: GatewayNodes;
  /** The schema registry client, or undefined if no registry is configured. */
  readonly schemas: SchemaRegistry | undefined;
  /** Converts between JSON and the topics' schemas; undefined if no schema registry is configured. */
  readonly topicSchemas: TopicSchemas | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: MetricsRegistry;
  /** Returns the base of the URLs in responses, such as `http://gateway:8082`. */
  baseUrl(request: HttpRequest): string;
}

/** A part of the gateway that has its own routes, such as the REST Proxy API or gRPC. */
export interface Feature {
  readonly routes?: readonly Route[];
  readonly sockets?: readonly SocketRoute[];
  readonly nodeRoutes?: readonly NodeRoute[];
  /** Releases everything that outlives a request. Never rejects. */
  close?(): Promise<void>;
}
