export {
  HttpClient,
  type OutgoingRequest,
  type ReceivedResponse,
  type TlsFiles,
} from './http-client.ts';
export { requestSync } from './request-sync.ts';
