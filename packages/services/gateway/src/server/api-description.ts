/** The routes that describe the gateway's own API. */
import type { Clock } from '@skarab/base';
import { COUNT, type DeclaredRoute, openApiRoute, templateOf } from '@skarab/http/api';
import * as v from 'valibot';
import { kafkaRoutes } from '../requests/kafka-route.ts';
import { ERROR } from '../requests/rest-error.ts';

const INFO = {
  title: 'Skarab gateway',
  description: 'Paths that begin with /v3/ also exist below /kafka/.',
  error: ERROR,
  params: { partition: COUNT, broker: COUNT },
};
const CALL = v.object({ method: v.string(), path: v.string(), summary: v.string(), parameters: v.array(v.string()) });
const INDEX = { returns: v.object({ calls: v.array(CALL), openapi: v.string() }) };

/** Returns two routes: `GET /v1`, which lists the `/v1` routes with their parameters, and `GET /openapi.json`. */
export function descriptionRoutes(routes: readonly DeclaredRoute[], clock: Clock): DeclaredRoute[] {
  const index = kafkaRoutes(clock)('GET', 'Lists the calls below /v1', INDEX, async () => ({
    calls: routes
      .filter(({ path }) => path.startsWith('/v1/'))
      .map(({ method, path, summary = '', query = {} }) => {
        return { method, path: templateOf(path), summary, parameters: Object.keys(query) };
      }),
    openapi: '/openapi.json',
  }));
  return [index, openApiRoute(INFO, [...routes.filter(({ path }) => !path.startsWith('/kafka/')), index])];
}
