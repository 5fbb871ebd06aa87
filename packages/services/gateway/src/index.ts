/** @internal */
export {
  type GatewayProperties,
  gatewayVariables,
  parseGatewayProperties,
  serviceCode,
} from './server/gateway-properties.ts';
export { type GatewayOptions, GatewayServer } from './server/gateway-server.ts';
export {
  type IncomingWebhook,
  type OutgoingWebhook,
  parseWebhooks,
  type WebhookOptions,
} from './webhooks/webhook-options.ts';
