export { type GatewayProperties, parseGatewayProperties } from './server/gateway-properties.ts';
export { type GatewayOptions, GatewayServer } from './server/gateway-server.ts';
export {
  type IncomingWebhook,
  type OutgoingWebhook,
  parseWebhooks,
  type WebhookOptions,
} from './webhooks/webhook-options.ts';

// Only the command line uses the following export.

/** @internal */
export { serviceCode } from './server/gateway-properties.ts';
