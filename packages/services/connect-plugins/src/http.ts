/** What plugins share that call HTTP endpoints: TLS and tokens. */
export { AccessTokens, type TokenRequest } from './http/access-tokens.ts';
export { loadTls, tlsSettings } from './http/tls-settings.ts';
