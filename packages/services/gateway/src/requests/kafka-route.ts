/** Declares the `/v1` routes. They reject unknown parameters, and convert Kafka errors into HTTP errors. */

import { type Clock, KafkaError } from '@skarab/base';
import { HttpError, type HttpRequest } from '@skarab/http';
import { checkParameters, type DeclareRoute, type Refuse, routesIn } from '@skarab/http/api';
import { jsonIn } from './json-body.ts';
import { toRestError } from './kafka-failure.ts';
import { RestError } from './rest-error.ts';

/** Converts a validation problem into an error: 422 for a value of the wrong JSON type, and 400 for anything else. */
export const refuseV1: Refuse = ({ kind, message }) => new HttpError(kind === 'type' ? 422 : 400, message);

/** Code path: gateway-request, step 4 — rejects unknown parameters, and converts Kafka errors into HTTP errors. */
export function kafkaRoutes(clock: Clock): DeclareRoute<HttpRequest> {
  return routesIn({
    prefix: '/v1',
    clock,
    refuse: refuseV1,
    readJson: async (request) => jsonIn(await request.bytes(), clock),
    serve: async (request, respond, { path, query = {} }) => {
      // Do not check the parameters of webhooks, because a sender may add its own parameters to the URL.
      if (!path.startsWith('/v1/webhooks/')) checkParameters(query, request.query);
      try {
        return await respond(request);
      } catch (error) {
        throw toV1Error(error, request) ?? error;
      }
    },
  });
}

/** Like `toRestError`, but the message for an unknown topic names the topic. */
export function toV1Error(error: unknown, { params: { topic } }: HttpRequest): HttpError | undefined {
  const isUnknown = error instanceof KafkaError && error.code === 'UNKNOWN_TOPIC_OR_PARTITION' && topic !== undefined;
  return isUnknown
    ? new RestError(40403, `unknown topic: ${topic} does not exist; GET /v1/topics lists those that do`)
    : toRestError(error);
}
