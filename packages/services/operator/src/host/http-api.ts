/**
 * Implements `KubernetesApi` with the official Kubernetes client, which finds the API server, authenticates and sends
 * the requests. So kubeconfigs, credential plugins, proxies and rotated tokens all work. Objects stay plain JSON,
 * because the client's generated models drop unknown fields.
 */
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { KubeConfig } from '@kubernetes/client-node/dist/config.js';
import type { Configuration } from '@kubernetes/client-node/dist/gen/configuration.js';
import type { HttpMethod, RequestContext, ResponseBody } from '@kubernetes/client-node/dist/gen/http/http.js';
import { type Clock, StateError } from '@skarab/base';
import type { Kind, KubeObject } from '../core/objects.ts';
import {
  ApiError,
  hasStatus,
  type KubernetesApi,
  type Selection,
  WATCH_SECONDS,
  type WatchEvent,
} from './kubernetes-api.ts';

const REQUEST_TIMEOUT_MS = 15_000;
const PAGE_LENGTH = 250;
/** The connection pool is replaced this often, so that a renewed client certificate is picked up. */
const POOL_MAX_AGE_MS = 60_000;
/**
 * The official client falls back to this address if there is no kubeconfig, and then fails with a misleading error
 * about TLS.
 */
const NO_SERVER = 'http://localhost:8080';

type Pool = NonNullable<ReturnType<RequestContext['getDispatcher']>>;

const groupPath = ({ apiVersion }: Kind): string => `/${apiVersion.includes('/') ? 'apis' : 'api'}/${apiVersion}`;
const pathOf = (kind: Kind, namespace: string | undefined, name?: string): string =>
  `${groupPath(kind)}${namespace ? `/namespaces/${namespace}` : ''}/${kind.plural}${name ? `/${encodeURIComponent(name)}` : ''}`;
const objectPath = (kind: Kind, { metadata }: KubeObject): string => pathOf(kind, metadata.namespace, metadata.name);

function queryPath(kind: Kind, { namespace, label }: Selection, query: Record<string, string>): string {
  return `${pathOf(kind, namespace)}?${new URLSearchParams({ ...query, ...(label && { labelSelector: label }) })}`;
}

/**
 * Parses a response and drops `managedFields`, which is half the size of most objects. The API server keeps that field
 * if an update leaves it out.
 */
function parse(json: string) {
  const value = JSON.parse(json);
  for (const { metadata } of value.items ?? [value.object ?? value]) delete metadata?.managedFields;
  return value;
}

function unlessStatus(...statuses: readonly number[]): (error: unknown) => undefined {
  return (error) => {
    if (!statuses.some((status) => hasStatus(error, status))) throw error;
  };
}

/**
 * A stub API class. Passing it to `makeApiClient` is how we obtain the official client's server address and HTTP
 * transport.
 */
class GenericApi {
  readonly configuration: Configuration;

  constructor(configuration: Configuration) {
    this.configuration = configuration;
  }
}

export class HttpApi implements KubernetesApi {
  readonly #clock: Clock;
  readonly #config = new KubeConfig();
  #pool: { readonly dispatcher: Pool; readonly endMs: number } | undefined;

  /** Without `kubeconfig`, it uses KUBECONFIG, ~/.kube/config, or the pod's service account. */
  constructor(clock: Clock, kubeconfig?: string) {
    this.#clock = clock;
    if (kubeconfig === undefined) this.#config.loadFromDefault();
    else this.#config.loadFromFile(kubeconfig);
  }

  /** The namespace of the pod, or that of the kubeconfig's context. */
  get namespace(): string {
    return this.#config.getContextObject(this.#config.currentContext)?.namespace?.trim() ?? 'default';
  }

  async serves(kind: Kind): Promise<boolean> {
    const group = await this.#call<{ resources: { name: string }[] }>('GET', groupPath(kind)).catch(unlessStatus(404));
    return group?.resources.some(({ name }) => name === kind.plural) ?? false;
  }

  get<Type extends KubeObject>(kind: Kind<Type>, namespace: string | undefined, name: string) {
    return this.#call<Type>('GET', pathOf(kind, namespace, name)).catch(unlessStatus(404));
  }

  async list<Type extends KubeObject>(kind: Kind<Type>, selection: Selection) {
    const items: Type[] = [];
    for (let next = ''; ; ) {
      const path = queryPath(kind, selection, { limit: String(PAGE_LENGTH), continue: next });
      const page = await this.#call<{ items: Type[]; metadata: { continue?: string; resourceVersion: string } }>(
        'GET',
        path,
      );
      // The API server leaves `apiVersion` and `kind` out of the items of a list.
      for (const item of page.items) items.push({ ...item, apiVersion: kind.apiVersion, kind: kind.kind });
      if (!page.metadata.continue) return { items, resourceVersion: page.metadata.resourceVersion };
      next = page.metadata.continue;
    }
  }

  async watch(
    kind: Kind,
    selection: Selection,
    resourceVersion: string,
    onEvent: (event: WatchEvent) => void,
    signal: AbortSignal,
  ): Promise<void> {
    const query = {
      watch: 'true',
      allowWatchBookmarks: 'true',
      timeoutSeconds: String(WATCH_SECONDS),
      resourceVersion,
    };
    const body = await this.#send('GET', queryPath(kind, selection, query), signal);
    const input = Readable.from(body.stream()!);

    try {
      for await (const line of createInterface({ input })) {
        const event = parse(line);
        if (event.type === 'ERROR') throw new ApiError(event.object.code, event.object.message);
        onEvent(event);
      }
    } finally {
      input.on('error', () => {}).destroy();
    }
  }

  create<Type extends KubeObject>(kind: Kind<Type>, object: Type): Promise<Type> {
    return this.#call('POST', pathOf(kind, object.metadata.namespace), object);
  }

  replace<Type extends KubeObject>(kind: Kind<Type>, object: Type, subresource?: 'status'): Promise<Type> {
    return this.#call('PUT', `${objectPath(kind, object)}${subresource ? `/${subresource}` : ''}`, object);
  }

  patch<Type extends KubeObject>(kind: Kind<Type>, object: KubeObject, patch: object): Promise<Type> {
    return this.#call('PATCH', objectPath(kind, object), patch);
  }

  async delete<Type extends KubeObject>(kind: Kind<Type>, object: KubeObject): Promise<Type | undefined> {
    const options = { preconditions: { uid: object.metadata.uid } };
    const left = await this.#call<Type>('DELETE', objectPath(kind, object), options).catch(unlessStatus(404, 409));
    return left?.metadata.deletionTimestamp === undefined ? undefined : left;
  }

  async #call<Result>(method: `${HttpMethod}`, path: string, content?: object): Promise<Result> {
    const timeout = new AbortController();
    const timer = this.#clock.after(REQUEST_TIMEOUT_MS, () => timeout.abort(new Error('it does not respond')));
    try {
      return parse(await (await this.#send(method, path, timeout.signal, content)).text());
    } finally {
      timer.cancel();
    }
  }

  async #send(method: `${HttpMethod}`, path: string, signal: AbortSignal, content?: object): Promise<ResponseBody> {
    const { server = NO_SERVER, skipTLSVerify } = this.#config.getCurrentCluster() ?? {};
    if (server === NO_SERVER && !skipTLSVerify)
      throw new StateError('no Kubernetes cluster is configured; set KUBECONFIG, or name a file with --kubeconfig');

    const { baseServer, httpApi } = this.#config.makeApiClient(GenericApi).configuration;
    const request = baseServer.makeRequestContext(path, method as HttpMethod);
    await this.#config.applySecurityAuthentication(request);
    this.#reuseConnections(request);
    request.setSignal(signal);
    request.setHeaderParam('user-agent', 'skarab-operator');
    if (content !== undefined) {
      request.setHeaderParam('content-type', method === 'PATCH' ? 'application/merge-patch+json' : 'application/json');
      request.setBody(JSON.stringify(content));
    }

    const { httpStatusCode, body } = await httpApi
      .send(request)
      .toPromise()
      .catch((cause: Error) => {
        throw new Error(`Cannot reach the Kubernetes API server: ${((cause.cause ?? cause) as Error).message}`, {
          cause,
        });
      });
    if (httpStatusCode < 300) return body;

    const text = await body.text();
    throw new ApiError(
      httpStatusCode,
      text.startsWith('{') ? parse(text).message : `${method} ${path}: ${text.trim()}`,
    );
  }

  /**
   * Makes requests share one connection pool. The official client creates a pool for each request, which costs a TLS
   * handshake every time.
   */
  #reuseConnections(request: RequestContext): void {
    const dispatcher = request.getDispatcher();
    if (dispatcher === undefined) return;
    if (this.#pool === undefined || this.#clock.monotonicMs() > this.#pool.endMs)
      this.#pool = { dispatcher, endMs: this.#clock.monotonicMs() + POOL_MAX_AGE_MS };
    request.setDispatcher(this.#pool.dispatcher);
  }
}
