import type { Route } from '@skarab/http';
import { COUNT, INTEGER, openApiRoute } from '@skarab/http/api';
import * as v from 'valibot';
import { DEFAULT_CONTENT_TYPE } from '../core/api/content-type.ts';
import type { Endpoint } from '../core/api/endpoint.ts';

const INFO = {
  title: 'Skarab schema registry',
  description: "All paths also exist below /contexts/{context}. The responses are those of Confluent's registry.",
  error: v.object({ error_code: INTEGER, message: v.string() }),
  params: { id: COUNT },
};
const TYPES = [DEFAULT_CONTENT_TYPE];
const DEFAULTS = { statuses: [200], returns: v.unknown(), bodyTypes: TYPES, responseTypes: TYPES };

/**
 * Returns the route `GET /openapi.json`. The document leaves out the path variants that start with `/contexts/:context`
 * or end with a slash.
 */
export function descriptionRoute(endpoints: readonly Endpoint[]): Route {
  const described = endpoints.filter(({ path }) => !/^\/contexts\/:context\/|.\/$/.test(path));
  return openApiRoute(
    INFO,
    described.map((endpoint) => ({ ...DEFAULTS, ...endpoint })),
  );
}
