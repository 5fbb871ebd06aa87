/** Shared helpers for plugins that call HTTP endpoints: TLS settings and OAuth tokens. */
export { AccessTokens, type TokenRequest } from './http/access-tokens.ts';
export { loadTls, tlsSettings } from './http/tls-settings.ts';
export { urlProblem } from './http/url-problem.ts';
