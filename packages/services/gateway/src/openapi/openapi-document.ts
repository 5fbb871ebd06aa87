/**
 * Builds the OpenAPI document of the gateway.
 *
 * Paths and summaries come from the routes, and everything else from `OPERATIONS`. Source: https://spec.openapis.org/oas/v3.1.1
 */
import { json, type Route } from '@skarab/http';
import { commonComponents, commonOperations } from './common-operations.ts';
import { type Content, jsonOf, type Operation, type Operations } from './operation.ts';
import { COUNT, ref, type Schema, TEXT } from './schema.ts';
import { v1Components, v1Operations } from './v1-operations.ts';
import { v2Components, v2Operations } from './v2-operations.ts';
import { v3Components, v3Operations } from './v3-operations.ts';

type Described = Pick<Route, 'method' | 'path' | 'summary'>;

export const OPERATIONS: Operations = { ...commonOperations, ...v1Operations, ...v2Operations, ...v3Operations };
const COMPONENTS = { ...commonComponents, ...v1Components, ...v2Components, ...v3Components };
const LOGINS = {
  password: { type: 'http', scheme: 'basic' },
  token: { type: 'http', scheme: 'bearer' },
  certificate: { type: 'mutualTLS' },
};
/** Version 3 is also served below this prefix. The document omits these duplicates. */
const SECOND_PREFIX = '/kafka/v3/';
const DESCRIPTION = 'Paths that begin with /v3/ also exist below /kafka/.';
const PARAMETER = /(?<=\/):(\w+)/g;
/** The path parameters whose values are numbers. */
const NUMBERS = new Set(['partition', 'broker']);

/** Returns the route that serves the description of `routes` and of itself. */
export function openApiRoute(routes: readonly Route[]): Route {
  const route: Route = {
    method: 'GET',
    path: '/openapi.json',
    summary: 'Returns this description',
    handle: () => json(200, openApiDocument([...routes, route])),
  };
  return route;
}

/** Errors: throws for a route without an operation. */
export function openApiDocument(routes: readonly Described[]): object {
  const paths: Record<string, Record<string, object>> = {};
  for (const route of routes.filter(({ path }) => !path.startsWith(SECOND_PREFIX))) {
    const [template, method] = [route.path.replace(PARAMETER, '{$1}'), route.method.toLowerCase()];
    const operation = OPERATIONS[`${route.method} ${template}`];
    if (operation === undefined) throw new Error(`${route.method} ${template} is not described`);
    // If two routes have the same path and method, the first wins, as it does when requests are served.
    paths[template] = { [method]: operationOf(route, template, operation), ...paths[template] };
  }
  return {
    openapi: '3.1.1',
    info: { title: 'Skarab gateway', version: '1', description: DESCRIPTION },
    servers: [{ url: '/' }],
    paths,
    // Any one scheme suffices. The empty entry allows for a gateway without authentication.
    security: [{}, ...Object.keys(LOGINS).map((name) => ({ [name]: [] }))],
    components: { schemas: COMPONENTS, securitySchemes: LOGINS },
  };
}

function operationOf({ method, path, summary }: Described, template: string, operation: Operation): object {
  const { query = {}, headers = {}, request, responses } = operation;
  const names = [...path.matchAll(PARAMETER)].map(([, name]) => name!);
  const parameters = [
    ...names.map((name) => ({ name, in: 'path', required: true, schema: NUMBERS.has(name) ? COUNT : TEXT })),
    ...optional('query', query),
    ...optional('header', headers),
  ];
  return {
    operationId: nameOf(method, template),
    ...(summary !== undefined && { summary }),
    ...(parameters.length > 0 && { parameters }),
    ...(request !== undefined && { requestBody: { content: contentOf(request) } }),
    responses: {
      ...Object.fromEntries(
        Object.entries(responses).map(([status, content]) => [
          status,
          {
            description: Number(status) < 300 ? 'Success' : 'Failure',
            ...(Object.keys(content).length > 0 && { content: contentOf(content) }),
          },
        ]),
      ),
      default: { description: 'Failure', content: contentOf(jsonOf(ref('Error'))) },
    },
  };
}

function optional(place: 'query' | 'header', schemas: Readonly<Record<string, Schema>>): object[] {
  return Object.entries(schemas).map(([name, { description, ...schema }]) => ({
    name,
    in: place,
    schema,
    ...(description !== undefined && { description }),
  }));
}

function contentOf(content: Content): object {
  return Object.fromEntries(Object.entries(content).map(([type, schema]) => [type, { schema }]));
}

/** Returns the operation ID, after which code generators name the function: `getTopicsTopicPartitions` for `GET /topics/{topic}/partitions`. */
function nameOf(method: string, template: string): string {
  const words = template.split(/[^A-Za-z0-9]+/).filter((word) => word !== '');
  return method.toLowerCase() + words.map((word) => word[0]!.toUpperCase() + word.slice(1)).join('');
}
