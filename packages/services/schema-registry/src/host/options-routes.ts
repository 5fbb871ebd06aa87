import type { Route } from '@skarab/http';
import type { Endpoint } from '../core/api/endpoint.ts';

/**
 * Returns routes that respond to OPTIONS by listing the methods allowed for the path, as Confluent's registry does.
 * Some load balancers use OPTIONS for their health checks.
 */
export function optionsRoutes(endpoints: readonly Endpoint[]): Route[] {
  return [...Map.groupBy(endpoints, ({ path }) => path)].map(([path, those]) => {
    const methods = those.flatMap(({ method }) => (method === 'GET' ? ['HEAD', 'GET'] : [method]));
    const allow = [...methods, 'OPTIONS'].join(',');
    return { method: 'OPTIONS', path, handle: async () => ({ status: 200, headers: { allow }, body: '' }) };
  });
}
