export {
  HttpClient,
  type TlsFiles,
} from './http-client.ts';
export { requestSync } from './request-sync.ts';
