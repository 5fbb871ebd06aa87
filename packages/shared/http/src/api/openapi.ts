/** Describes declared routes in OpenAPI. Source: https://spec.openapis.org/oas/v3.1.1 */
import * as v from 'valibot';
import { json } from '../http-response.ts';
import type { DeclaredRoute } from './declared-route.ts';
import type { Schema } from './schemas.ts';

/** The contents of an OpenAPI document besides its routes. */
export interface ApiInfo {
  readonly title: string;
  readonly description: string;
  /** The body of an error response. */
  readonly error: Schema;
  /** The schemas of the path parameters that are not plain strings, by name. */
  readonly params?: Readonly<Record<string, Schema>>;
}

type Described = Omit<DeclaredRoute, 'handle'>;
type JsonSchema = Readonly<Record<string, unknown>>;
type Convert = (schema: Schema) => JsonSchema;

const SECURITY_SCHEMES = {
  password: { type: 'http', scheme: 'basic' },
  token: { type: 'http', scheme: 'bearer' },
  certificate: { type: 'mutualTLS' },
};
const PARAMETER = /(?<=\/):(\w+)/g;
const JSON_TYPES = ['application/json'];

/** Returns `/topics/{topic}` for `/topics/:topic`. */
export function templateOf(path: string): string {
  return path.replace(PARAMETER, '{$1}');
}

/**
 * Returns the route `GET /openapi.json`, which describes `routes` and itself. A route without `statuses`, such as
 * `/healthz`, is taken to return plain text.
 */
export function openApiRoute(info: ApiInfo, routes: readonly Described[]): DeclaredRoute {
  let document: Promise<object> | undefined;
  const route: DeclaredRoute = {
    method: 'GET',
    path: '/openapi.json',
    summary: 'Returns this description',
    statuses: [200],
    returns: v.unknown(),
    handle: async () => {
      document ??= openApiDocument(info, [...routes, route]);
      return json(200, await document);
    },
  };
  return route;
}

async function openApiDocument(info: ApiInfo, routes: readonly Described[]): Promise<object> {
  const { toJsonSchema } = await import('@valibot/to-json-schema');
  const ignoreActions = ['check', 'raw_check', 'transform'];
  const schemas: Record<string, JsonSchema> = {};

  const withReferences = (name: string, value: JsonSchema | null): unknown => {
    if (name === '$schema') return undefined;
    const title = value?.['title'];
    if (typeof title !== 'string') return value;
    schemas[title] = value!;
    return { $ref: `#/components/schemas/${title}` };
  };

  const convert: Convert = (schema) => {
    const converted = toJsonSchema(schema, { target: 'draft-2020-12', typeMode: 'output', ignoreActions });
    return JSON.parse(JSON.stringify(converted), withReferences);
  };

  const paths: Record<string, Record<string, object>> = {};
  for (const route of routes) {
    const template = templateOf(route.path);
    // If two routes have the same path and method, the first wins, as it does when requests are served.
    paths[template] = { [route.method.toLowerCase()]: operationOf(route, info, convert), ...paths[template] };
  }

  return {
    openapi: '3.1.1',
    info: { title: info.title, version: '1', description: info.description },
    servers: [{ url: '/' }],
    paths,
    // Any one security scheme suffices. The empty entry means that a service may also run without authentication.
    security: [{}, ...Object.keys(SECURITY_SCHEMES).map((name) => ({ [name]: [] }))],
    components: { schemas, securitySchemes: SECURITY_SCHEMES },
  };
}

function operationOf(route: Described, { error, params = {} }: ApiInfo, convert: Convert): object {
  const { method, path, summary, query = {}, headers = {}, body, returns, statuses } = route;
  const contentOf = (schema: Schema, types: readonly string[] = JSON_TYPES): object =>
    Object.fromEntries(types.map((type) => [type, { schema: convert(schema) }]));

  const parameter = (place: string, name: string, of: Schema): object => {
    const { description, ...schema } = convert(of);
    const isRequired = place === 'path' || (place === 'query' && !v.is(of, undefined));
    return { name, in: place, required: isRequired, schema, description };
  };

  const parameters = [
    ...[...path.matchAll(PARAMETER)].map(([, name]) => parameter('path', name!, params[name!] ?? v.string())),
    ...Object.entries(query).map(([name, schema]) => parameter('query', name, schema)),
    ...Object.entries(headers).map(([name, note]) =>
      parameter('header', name, v.pipe(v.string(), v.description(note))),
    ),
  ];

  const plain = statuses === undefined ? contentOf(v.string(), ['text/plain']) : undefined;
  const responses = (statuses ?? [200]).map((status) => {
    const schema = status < 400 || returns === undefined ? returns : v.union([returns, error]);
    const content = status === 204 ? undefined : (plain ?? (schema && contentOf(schema, route.responseTypes)));
    return [status, { description: status < 400 ? 'Success' : 'Failure', content }];
  });

  return {
    operationId: nameOf(method, path),
    summary,
    parameters: parameters.length === 0 ? undefined : parameters,
    requestBody: body && { content: contentOf(body, route.bodyTypes) },
    responses: {
      ...Object.fromEntries(responses),
      default: { description: 'Failure', content: { ...contentOf(error), ...plain } },
    },
  };
}

/**
 * Returns the operation ID, such as `getTopicsTopicPartitions` for `GET /topics/:topic/partitions`. Code generators use
 * it as the name of the function.
 */
function nameOf(method: string, path: string): string {
  const words = path.split(/[^A-Za-z0-9]+/).filter((word) => word !== '');
  return method.toLowerCase() + words.map((word) => word[0]!.toUpperCase() + word.slice(1)).join('');
}
