/**
 * Routes that are declared with valibot schemas. They have their own entry point, so that a broker, which serves only
 * metrics over HTTP, does not load valibot.
 */
export { check, checkQuery, longList, type QueryOf, type Refuse } from './check.ts';
export {
  type ApiStyle,
  asIs,
  type DeclaredRoute,
  type DeclareRoute,
  type RouteDetails,
  routesIn,
} from './declared-route.ts';
export { checkParameters } from './guards.ts';
export { openApiRoute, templateOf } from './openapi.ts';
export {
  ANY_OBJECT,
  COUNT,
  describedAs,
  INTEGER,
  integer,
  isObject,
  mapOf,
  maybe,
  noted,
  object,
  orDigits,
  type Schema,
  type Shape,
  titled,
  tolerantObject,
} from './schemas.ts';
