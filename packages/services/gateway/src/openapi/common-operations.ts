/** Describes the routes for monitoring, and the route of the OpenAPI document itself. */
import { type Components, jsonOf, type Operations } from './operation.ts';
import { ANYTHING, describe, INTEGER, object, TEXT } from './schema.ts';

const PLAIN = { 'text/plain': TEXT };

export const commonOperations: Operations = {
  'GET /healthz': { responses: { 200: PLAIN } },
  'GET /readyz': { responses: { 200: PLAIN, 503: PLAIN } },
  'GET /metrics': { responses: { 200: PLAIN } },
  'GET /openapi.json': { responses: { 200: jsonOf(ANYTHING) } },
};

export const commonComponents: Components = {
  Error: object({
    error_code: describe('The status, or the status followed by two digits', INTEGER),
    message: TEXT,
  }),
};
