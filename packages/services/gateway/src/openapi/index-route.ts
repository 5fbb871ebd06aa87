import { json, type Route } from '@skarab/http';
import { kafkaRoute } from '../requests/kafka-route.ts';
import { parametersOf, templateOf } from './v1-operations.ts';

/** Returns the route `GET /v1`, which lists the calls below it with their parameters. */
export function indexRoute(routes: readonly Route[]): Route {
  const calls = routes
    .filter(({ path }) => path.startsWith('/v1/'))
    .map(({ method, path, summary }) => ({
      method,
      path: templateOf(path),
      summary,
      parameters: parametersOf(method, path),
    }));
  return kafkaRoute('GET', '/v1', 'Lists the calls below /v1', async () =>
    json(200, { calls, openapi: '/openapi.json' }),
  );
}
