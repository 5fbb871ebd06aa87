/**
 * Strimzi's configuration providers for Kubernetes: `${secrets:NAMESPACE/NAME:KEY}`, and the same for config maps. The
 * configurations that Strimzi generates take their certificates from them.
 *
 * The key may be a pattern such as `*.crt`, which stands for all matching values. The API server is that of the pod, or
 * the one that the environment variables of the fabric8 client name.
 * Source: io.strimzi.kafka.AbstractKubernetesConfigProvider.
 */
import { readFileSync } from 'node:fs';
import { matchesGlob } from 'node:path';
import { ConfigError, messageOf } from '@skarab/base';
import type { ConfigProvider } from '@skarab/config';
import { requestSync } from '@skarab/http-client';
import type { Environment } from '../options/environment.ts';

type Kind = 'Secret' | 'ConfigMap';

const SERVICE_ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount';
/** Kubernetes limits secrets and config maps to 1 MiB. Base64 and annotations add to that. */
const LIMITS = { timeoutMs: 10_000, maxResponseBytes: 8 << 20 };

/**
 * Returns a provider for secrets or config maps. If a key pattern matches several values, they are joined with
 * `separator`. Each resource is read once. The provider's `get` method throws ConfigError if it fails.
 */
export function kubernetesProvider(kind: Kind, env: Environment, separator = '\n'): ConfigProvider {
  const resources = new Map<string, ReadonlyMap<string, string>>();
  return {
    get: (path, key) => {
      const values = resources.get(path) ?? readResource(kind, path, env);
      resources.set(path, values);
      const names = [...values.keys()].filter((name) => matchesGlob(name, key)).sort();
      return names.map((name) => values.get(name)).join(separator);
    },
  };
}

function readResource(kind: Kind, path: string, env: Environment): ReadonlyMap<string, string> {
  const [name = '', namespace = env['KUBERNETES_NAMESPACE'] ?? accountFile('namespace') ?? 'default'] = path
    .split('/')
    .reverse();
  const { KUBERNETES_SERVICE_HOST: host = 'kubernetes.default.svc', KUBERNETES_SERVICE_PORT: port = '443' } = env;
  const server = env['KUBERNETES_MASTER'] ?? `https://${host.includes(':') ? `[${host}]` : host}:${port}`;
  const resource = `${kind.toLowerCase()}s/${encodeURIComponent(name)}`;
  const caFile = env['KUBERNETES_CERTS_CA_FILE'];
  const url = new URL(`/api/v1/namespaces/${encodeURIComponent(namespace)}/${resource}`, server);
  const token = env['KUBERNETES_AUTH_TOKEN'] ?? accountFile('token');

  const headers = { accept: 'application/json', ...(token && { authorization: `Bearer ${token}` }) };
  const ca = caFile === undefined ? accountFile('ca.crt') : readFileSync(caFile, 'utf8');
  const failure = (reason: string): ConfigError =>
    providerError(`Failed to retrieve ${kind} ${name} from Kubernetes namespace ${namespace}: ${reason}`);
  let response: ReturnType<typeof requestSync>;
  try {
    response = requestSync(url, { ...LIMITS, headers, ca });
  } catch (error) {
    throw failure(messageOf(error));
  }

  if (response.status === 404) throw providerError(`${kind} ${name} in namespace ${namespace} not found`);
  if (response.status !== 200) throw failure(response.text.trim());

  const { data = {} } = JSON.parse(response.text) as { readonly data?: Readonly<Record<string, string>> };
  const encoding = kind === 'Secret' ? 'base64' : 'utf8';
  return new Map(Object.entries(data).map(([key, value]) => [key, Buffer.from(value, encoding).toString()]));
}

/** Reads a service account file, which Kubernetes adds to each pod. Returns undefined outside of a pod. */
function accountFile(name: string): string | undefined {
  try {
    return readFileSync(`${SERVICE_ACCOUNT}/${name}`, 'utf8').trim();
  } catch {
    return undefined;
  }
}

const providerError = (text: string): ConfigError => new ConfigError('config.providers', null, text, text);
