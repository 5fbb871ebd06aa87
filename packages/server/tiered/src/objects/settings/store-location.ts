/** Names a store in log lines. */
import type { Provider } from './read-properties.ts';

/** Of a custom endpoint, the result has only the origin, because the rest may contain credentials. */
export function locationOf(provider: Provider): string {
  if (provider.kind === 'file') return `${provider.root}`;
  const [name, endpoint] =
    provider.kind === 'azure'
      ? [provider.container, provider.endpoint ?? provider.connectionString?.match(/BlobEndpoint=([^;]+)/)?.[1]]
      : [provider.bucket, provider.endpoint];
  const origin = URL.parse(endpoint ?? '')?.origin;
  return `${provider.kind}://${name}${origin === undefined ? '' : ` (${origin})`}`;
}
