export { isLoopback } from './admission/allowed-hosts.ts';
export { Authentication } from './admission/authentication.ts';
export { PasswordAuthenticator } from './admission/password-authenticator.ts';
export { hashPassword } from './admission/password-entry.ts';
export { ByteCollector } from './byte-collector.ts';
export { ANONYMOUS_CALLER, type Caller, type CallerCredentials } from './caller.ts';
export { healthRoutes } from './health-routes.ts';
export { HttpError } from './http-error.ts';

export { type Incoming, isClosed, type Outgoing } from './http-port.ts';
export {
  completeEnvironment,
  type HttpEnvironment,
  type HttpSecurity,
  isSecurityProperty,
  parseClientTls,
  parseHttpProperties,
  withoutEffect,
} from './http-properties.ts';
export type { HttpRequest } from './http-request.ts';
export { type HttpResponse, json, text } from './http-response.ts';
export {
  HttpServer,
  type HttpServerOptions,
  type NodeRequestDetails,
  type NodeRoute,
} from './http-server.ts';
export { httpSettings, isHttpUrl } from './http-settings.ts';
export { type RequestTracing, requestTracing } from './request-tracing.ts';
export { type Route, RouteTable } from './route-table.ts';
export type { SocketRoute } from './socket-server.ts';
export type { WebSocketChannel } from './web-sockets.ts';
