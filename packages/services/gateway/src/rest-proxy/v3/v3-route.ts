/**
 * Routes of version 3, which exist at `/v3` and at `/kafka/v3`.
 */
import type { Admin } from '@skarab/client';
import { type HttpRequest, type HttpResponse, json, type Route } from '@skarab/http';
import type { CallerClient } from '../../callers/caller-client.ts';
import { restErrorOf } from '../../requests/kafka-failure.ts';
import type { GatewayContext } from '../../context/gateway-context.ts';
import { type Fields, fieldsOf, readBody } from '../body.ts';
import { RestError } from '../../requests/rest-error.ts';
import { Resources } from './resources.ts';

/** A request about a cluster. */
export interface V3Call {
  readonly request: HttpRequest;
  readonly client: CallerClient;
  readonly admin: Admin;
  readonly resources: Resources;
  /** Returns a parameter of the path. */
  param(name: string): string;
  /** Reads the body, which may have only the fields in `names`. Errors: RestError 400, 422, or 42206 for an empty body. */
  body(names: readonly string[]): Promise<Fields>;
}

export type V3Handler = (call: V3Call) => Promise<unknown>;

const PREFIXES = ['/v3', '/kafka/v3'];

export class V3Routes {
  readonly routes: Route[] = [];
  readonly #context: GatewayContext;
  /** The cluster's ID, which is fetched once because it never changes. */
  #clusterId: string | undefined;

  constructor(context: GatewayContext) {
    this.#context = context;
  }

  /** Adds a route below the cluster. If `handle` returns undefined, the response has no body, and is 204 by default. */
  add(method: string, path: string, summary: string, handle: V3Handler, status?: number): void {
    this.addRaw(method, `/clusters/:cluster${path}`, summary, async (call) => {
      const result = await handle(call);
      return result === undefined ? { status: status ?? 204, headers: {}, body: '' } : json(status ?? 200, result);
    });
  }

  /** Adds a route whose handler returns the whole response. */
  addRaw(method: string, path: string, summary: string, handle: (call: V3Call) => Promise<HttpResponse>): void {
    for (const prefix of PREFIXES)
      this.routes.push({
        method,
        path: `${prefix}${path}`,
        summary,
        acceptsEndSlash: method === 'POST',
        handle: async (request) => {
          try {
            return await handle(await this.#open(request, prefix));
          } catch (error) {
            throw restErrorOf(error) ?? error;
          }
        },
      });
  }

  async #open(request: HttpRequest, prefix: string): Promise<V3Call> {
    const { clients } = this.#context;
    const admin = clients.of(request.caller).admin();
    this.#clusterId ??= (await admin.describeCluster()).clusterId;
    const { cluster = this.#clusterId } = request.params;
    if (cluster !== this.#clusterId) throw new RestError(404, `Cluster ${cluster} cannot be found.`);
    return {
      request,
      admin,
      // Look the client up on each use. Otherwise it would count as idle during a long stream of records, and be closed.
      get client() {
        return clients.of(request.caller);
      },
      resources: new Resources(`${this.#context.baseUrl(request)}${prefix}`, this.#clusterId),
      param: (name) => request.params[name]!,
      body: async (names) => {
        const body = await readBody(request);
        if (body == null) throw new RestError(42206, 'Payload error. Request body is empty. Data is required.');
        return fieldsOf('The request body', body, names);
      },
    };
  }
}
