/**
 * Strimzi's configuration providers for Kubernetes: `${secrets:NAMESPACE/NAME:KEY}`, and the same for config maps. The configurations that Strimzi
 * generates take their certificates from them.
 *
 * The key may be a pattern such as `*.crt`, which stands for all matching values. The API server is that of the pod, or the one that the environment
 * variables of the fabric8 client name. Source: io.strimzi.kafka.AbstractKubernetesConfigProvider.
 */
import { readFileSync } from 'node:fs';
import { matchesGlob } from 'node:path';
import { ConfigError } from '@skarab/base';
import type { ConfigProvider } from '@skarab/config';
import type { Environment } from '../options/environment.ts';

type Kind = 'Secret' | 'ConfigMap';

const SERVICE_ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount';
const TIMEOUT_MS = 10_000;
/** Configurations are resolved synchronously, so another process sends the request. It writes the response, and exits with 0 if its status is 200. */
const REQUEST = `
  const { url, token, ca } = JSON.parse(require('node:fs').readFileSync(0, 'utf8'));
  const headers = { accept: 'application/json', ...(token && { authorization: 'Bearer ' + token }) };
  require(url.startsWith('https:') ? 'node:https' : 'node:http')
    .get(url, { headers, ...(ca && { ca }) }, (response) => {
      process.exitCode = response.statusCode === 200 ? 0 : response.statusCode === 404 ? 4 : 1;
      response.pipe(process.stdout);
    })
    .on('error', (error) => {
      process.exitCode = 1;
      console.log(error.message);
    });`;

/** `separator` stands between the values of a pattern. Each resource is read once. Errors: `get` throws ConfigError. */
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
  const authority = env['KUBERNETES_CERTS_CA_FILE'];
  const request = {
    url: new URL(`/api/v1/namespaces/${encodeURIComponent(namespace)}/${resource}`, server).href,
    token: env['KUBERNETES_AUTH_TOKEN'] ?? accountFile('token'),
    ca: authority === undefined ? accountFile('ca.crt') : readFileSync(authority, 'utf8'),
  };
  const options = { input: JSON.stringify(request), timeout: TIMEOUT_MS, encoding: 'utf8', env: {} } as const;
  const { spawnSync } = process.getBuiltinModule('node:child_process');
  const { status, stdout } = spawnSync(process.execPath, ['-e', REQUEST], options);
  if (status === 4) throw providerError(`${kind} ${name} in namespace ${namespace} not found`);
  if (status !== 0) {
    const reason = status === null ? `no response after ${TIMEOUT_MS} ms` : stdout.trim();
    throw providerError(`Failed to retrieve ${kind} ${name} from Kubernetes namespace ${namespace}: ${reason}`);
  }
  const { data = {} } = JSON.parse(stdout) as { readonly data?: Readonly<Record<string, string>> };
  const encoding = kind === 'Secret' ? 'base64' : 'utf8';
  return new Map(Object.entries(data).map(([key, value]) => [key, Buffer.from(value, encoding).toString()]));
}

/** Reads a file that Kubernetes adds to each pod; undefined outside of one. */
function accountFile(name: string): string | undefined {
  try {
    return readFileSync(`${SERVICE_ACCOUNT}/${name}`, 'utf8').trim();
  } catch {
    return undefined;
  }
}

const providerError = (text: string): ConfigError => new ConfigError('config.providers', null, text, text);
