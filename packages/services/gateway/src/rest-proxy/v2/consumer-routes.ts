/** The v2 `/consumers` routes: consumer instances, their subscriptions, records and offsets. */

import { messageOf } from '@skarab/base';
import { JavaPattern } from '@skarab/base/java-regex';
import type { HttpRequest, Route } from '@skarab/http';
import { COUNT, INTEGER, maybe, noted, object, orDigits } from '@skarab/http/api';
import { formatPrincipal } from '@skarab/security';
import type { RenewableCredentials } from '@skarab/service/callers';
import * as v from 'valibot';
import type { GatewayContext } from '../../context/gateway-context.ts';
import { RestError } from '../../requests/rest-error.ts';
import type { ConsumerInstance } from '../consumers/consumer-instance.ts';
import type { ConsumerInstances, InstanceName } from '../consumers/consumer-instances.ts';
import { createInstance, NEW_INSTANCE } from '../consumers/create-instance.ts';
import { TEXT } from '../lenient-fields.ts';
import type { RecordFormats } from '../record-format.ts';
import type { RestProxySettings } from '../rest-proxy-settings.ts';
import { RECORD_TYPES, responseType } from './content-type.ts';
import { type InstanceCall, offsetRoutes } from './offset-routes.ts';
import { PARTITION_FIELDS, PARTITIONS, TOPICS } from './partition-fields.ts';
import { v2Routes } from './v2-route.ts';

const INSTANCE = '/consumers/:group/instances/:instance';
/** A limit in the query, where -1 or a missing parameter means no limit. */
const LIMIT = v.pipe(
  orDigits(v.pipe(INTEGER, v.minValue(-1))),
  v.transform((limit) => (limit === -1 ? Number.POSITIVE_INFINITY : limit)),
);

const CREATE = { body: maybe(NEW_INSTANCE), returns: v.object({ instance_id: v.string(), base_uri: v.string() }) };
const SUBSCRIBE = { body: object({ topics: maybe(TOPICS), topic_pattern: maybe(TEXT) }) };
const SUBSCRIBED = { returns: v.object({ topics: v.array(v.string()) }) };
const READ = {
  query: { timeout: v.optional(noted('Milliseconds', LIMIT), -1), max_bytes: v.optional(LIMIT, -1) },
  returns: v.array(v.object({ ...PARTITION_FIELDS, offset: COUNT, key: v.unknown(), value: v.unknown() })),
  responseTypes: RECORD_TYPES,
};

export function consumerRoutes(
  context: GatewayContext,
  instances: ConsumerInstances,
  formats: RecordFormats,
  settings: RestProxySettings,
): Route[] {
  const credentialsByInstance = new WeakMap<ConsumerInstance, RenewableCredentials>();
  const { clock } = context;
  const groupRoute = v2Routes<HttpRequest>(clock, '/consumers/:group', (request, respond) => respond(request));
  const route = v2Routes<InstanceCall>(clock, INSTANCE, (request, respond) =>
    instances.use(nameOf(request), ownerOf(request), (instance) => {
      credentialsByInstance.get(instance)?.renew(request.caller);
      return respond({ instance, request });
    }),
  );

  return [
    groupRoute('POST', 'Creates a consumer instance', CREATE, async (request, { body }) => {
      const group = request.params['group']!;
      const credentials = context.clients.renewableCredentialsOf(request.caller);
      const { kafka } = credentials;
      const { name, create } = createInstance(group, (await body()) ?? {}, { kafka, formats, clock, settings });
      instances.add({ group, name }, ownerOf(request), () => {
        const instance = create();
        credentialsByInstance.set(instance, credentials);
        return instance;
      });
      const path = [group, 'instances', name].map(encodeURIComponent).join('/');
      return { instance_id: name, base_uri: `${context.baseUrl(request)}/consumers/${path}` };
    }),
    route('DELETE', 'Closes a consumer instance', {}, ({ request }) =>
      instances.delete(nameOf(request), ownerOf(request)),
    ),
    route('POST /subscription', 'Subscribes to topics or to a pattern', SUBSCRIBE, async ({ instance }, { body }) => {
      const { topics, topic_pattern: pattern } = await body();
      if (topics !== undefined) await instance.select({ topics });
      else if (pattern !== undefined) await instance.select({ pattern: translatePattern(pattern) });
    }),
    route('GET /subscription', 'Lists the topics of the subscription', SUBSCRIBED, async ({ instance }) => ({
      topics: instance.topics,
    })),
    route('DELETE /subscription', 'Ends the subscription', {}, ({ instance }) => instance.unsubscribe()),
    route('POST /assignments', 'Reads exactly these partitions', { body: PARTITIONS }, async ({ instance }, { body }) =>
      instance.select(await body()),
    ),
    route('GET /assignments', 'Lists the assigned partitions', { returns: PARTITIONS }, async ({ instance }) => ({
      partitions: instance.assignment,
    })),
    route('GET /records', 'Returns the next records', READ, async ({ instance, request }, { query }) => {
      const { format } = responseType(request);
      if (format !== undefined && format !== instance.settings.format)
        throw new RestError(
          40601,
          'The requested embedded data format does not match the deserializer for this consumer instance',
        );
      const { method, signal } = request;
      // Reject HEAD: its response has no body, so the consumed records would be lost.
      if (method === 'HEAD') throw new RestError(405, 'HTTP 405 Method Not Allowed');
      const views = await instance.read({
        timeoutMs: Math.min(instance.settings.timeoutMs, query.timeout),
        maxBytes: Math.min(settings.requestMaxBytes, query.max_bytes),
        signal,
      });
      // If the client disconnects before the whole response is sent, seek back, so that the records are delivered
      // again.
      signal.addEventListener('abort', () => void instance.unread(views), { once: true });
      return views;
    }),
    ...offsetRoutes(context, route),
  ];
}

function nameOf({ params }: HttpRequest): InstanceName {
  return { group: params['group']!, name: params['instance']! };
}

function ownerOf({ caller }: HttpRequest): string {
  return formatPrincipal(caller.principal);
}

/**
 * Translates a subscription pattern, which has Java's syntax and must match whole names, into the RE2 syntax that
 * brokers evaluate.
 *
 * @throws RestError 422.
 */
function translatePattern(pattern: string): RegExp {
  try {
    return new RegExp(`^(?:${new JavaPattern(pattern).toTopicRe2()})$`);
  } catch (error) {
    throw new RestError(422, `topic_pattern is invalid: ${messageOf(error)}`);
  }
}
