import type { Clock } from '@skarab/base';
import { type ApiStyle, type DeclareRoute, routesIn } from '@skarab/http/api';
import { toRestError } from '../../requests/kafka-failure.ts';
import { RestError, renderError } from '../../requests/rest-error.ts';
import { proxyStyle } from '../proxy-style.ts';
import { PLAIN_TYPE, responseType } from './content-type.ts';

/**
 * Declares v2 routes, which send results and errors as JSON in the content type that the client accepts. `open`
 * supplies the context for their handlers.
 */
export function v2Routes<Context>(
  clock: Clock,
  prefix: string,
  open: ApiStyle<Context>['serve'],
): DeclareRoute<Context> {
  return routesIn({
    ...proxyStyle(clock, () => new RestError(422, 'The request body must not be null')),
    prefix,
    defaults: { bodyTypes: [PLAIN_TYPE], responseTypes: [PLAIN_TYPE] },
    serve: async (request, respond, route) => {
      const headers = { 'content-type': responseType(request).contentType };
      try {
        const response = await open(request, respond, route);
        return response.status === 204 ? response : { ...response, headers };
      } catch (error) {
        const known = toRestError(error);
        if (known === undefined || known.status === 415) throw known ?? error;
        return { ...renderError(known), headers: { ...known.headers, ...headers } };
      }
    },
  });
}
