/** Declares the routes below /v1. They refuse unknown parameters and cross-site requests, and convert Kafka's errors into HTTP errors. */

import { type Clock, KafkaError, nearest } from '@skarab/base';
import { HttpError, type HttpRequest } from '@skarab/http';
import { type DeclareRoute, type Refuse, routesIn } from '@skarab/http/api';
import { jsonIn } from './json-body.ts';
import { restErrorOf } from './kafka-failure.ts';
import { RestError } from './rest-error.ts';

/** The content types that a page of another origin can send without a preflight. Source: Fetch Standard, CORS-safelisted request-header. */
const PAGE_TYPES = /^\s*(text\/plain|application\/x-www-form-urlencoded|multipart\/form-data)\s*(;|$)/i;

/** A value of another JSON type gets 422, and any other problem 400. */
export const refuseV1: Refuse = ({ kind, message }) => new HttpError(kind === 'type' ? 422 : 400, message);

/** Walk: gateway-request 4 — refuses cross-site requests and unknown parameters; converts Kafka's errors into HTTP errors. */
export function kafkaRoutes(clock: Clock): DeclareRoute<HttpRequest> {
  return routesIn({
    prefix: '/v1',
    clock,
    refuse: refuseV1,
    readJson: async (request) => jsonIn(await request.bytes(), clock),
    serve: async (request, respond, { method, path, query = {} }) => {
      if (method !== 'GET') checkSender(request);
      // The sender of a webhook may add its own parameters to the URL.
      if (!path.startsWith('/v1/webhooks/')) checkParameters(query, request.query);
      try {
        return await respond(request);
      } catch (error) {
        throw v1ErrorOf(error, request) ?? error;
      }
    },
  });
}

/** Like `restErrorOf`, but the message for an unknown topic names the topic. */
export function v1ErrorOf(error: unknown, { params: { topic } }: HttpRequest): HttpError | undefined {
  const isUnknown = error instanceof KafkaError && error.code === 'UNKNOWN_TOPIC_OR_PARTITION' && topic !== undefined;
  return isUnknown
    ? new RestError(40403, `unknown topic: ${topic} does not exist; GET /v1/topics lists those that do`)
    : restErrorOf(error);
}

/** Errors: HttpError 400 for a query parameter that the call does not have, which would otherwise be silently ignored. */
export function checkParameters(declared: object, query: URLSearchParams): void {
  if (query.size === 0) return;
  const known = Object.keys(declared);
  const unknown = query
    .keys()
    .find((name) => !known.includes(name.replace(/^header\..+/s, 'header.NAME')))
    ?.slice(0, 100);
  if (unknown === undefined) return;
  const similar = nearest(unknown.toLowerCase().replace(/\..+/s, '.NAME'), known);
  const suggestion = similar === undefined ? '' : `did you mean ${similar}? `;
  throw new HttpError(
    400,
    `unknown parameter ${unknown}; ${suggestion}This call has ${known.join(', ') || 'no parameters'}`,
  );
}

/** Refuses requests that a page of another origin could send with the permissions of its visitor. Errors: HttpError 415. */
function checkSender({ headers }: HttpRequest): void {
  const { origin, host, 'content-type': type } = headers;
  if (origin === undefined || URL.parse(origin)?.host === host) return;
  if (type === undefined || PAGE_TYPES.test(type))
    throw new HttpError(415, 'pages of other origins must send a content type such as application/json');
}
