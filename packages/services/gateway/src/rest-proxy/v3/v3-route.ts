/** Declares the v3 routes, each of which is served at both `/v3` and `/kafka/v3`. */

import type { Admin } from '@skarab/client';
import type { HttpRequest, Route } from '@skarab/http';
import { type DeclareRoute, routesIn } from '@skarab/http/api';
import type { CallerClient } from '@skarab/service/callers';
import type { GatewayContext } from '../../context/gateway-context.ts';
import { toRestError } from '../../requests/kafka-failure.ts';
import { RestError } from '../../requests/rest-error.ts';
import { proxyStyle } from '../proxy-style.ts';
import { Resources } from './resources.ts';

/** The context of a v3 request, with the caller's Kafka clients. */
export interface V3Call {
  readonly request: HttpRequest;
  readonly client: CallerClient;
  readonly admin: Admin;
  readonly resources: Resources;
  /** Returns a path parameter. */
  param(name: string): string;
}

const noBody = () => new RestError(42206, 'Payload error. Request body is empty. Data is required.');

export class V3Routes {
  readonly routes: Route[] = [];
  /** Adds a route whose path is relative to the cluster. */
  readonly add: DeclareRoute<V3Call>;
  /** Adds a route whose path is relative to `/v3`. */
  readonly addAtRoot: DeclareRoute<V3Call>;
  readonly #context: GatewayContext;
  /** The cluster's ID, which is fetched once because it never changes. */
  #clusterId: string | undefined;

  constructor(context: GatewayContext) {
    this.#context = context;
    this.add = this.#adder('/v3/clusters/:cluster');
    this.addAtRoot = this.#adder('/v3');
  }

  #adder(prefix: string): DeclareRoute<V3Call> {
    const declare = routesIn<V3Call>({
      ...proxyStyle(this.#context.clock, noBody),
      prefix,
      serve: async (request, respond) => {
        try {
          return await respond(await this.#open(request));
        } catch (error) {
          throw toRestError(error) ?? error;
        }
      },
    });
    return (...declaration) => {
      const route = declare(...declaration);
      this.routes.push(route, { ...route, path: `/kafka${route.path}` });
      return route;
    };
  }

  async #open(request: HttpRequest): Promise<V3Call> {
    const prefix = request.url.startsWith('/kafka/') ? '/kafka/v3' : '/v3';
    const { clients } = this.#context;
    const admin = clients.of(request.caller).admin();
    this.#clusterId ??= (await admin.describeCluster()).clusterId;
    const { cluster = this.#clusterId } = request.params;
    if (cluster !== this.#clusterId) throw new RestError(404, `Cluster ${cluster} cannot be found.`);
    return {
      request,
      admin,
      // Look the client up on each use. Otherwise it would count as idle during a long stream of records, and be
      // closed.
      get client() {
        return clients.of(request.caller);
      },
      resources: new Resources(`${this.#context.baseUrl(request)}${prefix}`, this.#clusterId),
      param: (name) => request.params[name]!,
    };
  }
}
