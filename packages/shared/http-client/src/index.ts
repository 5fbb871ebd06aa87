export type { RequestLimits } from './exchange.ts';
export {
  HttpClient,
  type HttpClientOptions,
  type OutgoingRequest,
  type ReceivedResponse,
  type TlsFiles,
} from './http-client.ts';
export { requestSync } from './request-sync.ts';
