/**
 * `/consumers`: instances, what they read, their records and offsets.
 */
import type { HttpRequest, Route } from '@skarab/http';
import { formatPrincipal } from '@skarab/security';
import type { LastingLogin } from '../../callers/caller-clients.ts';
import type { GatewayContext } from '../../context/gateway-context.ts';
import { readBody, textIn } from '../body.ts';
import type { ConsumerInstance } from '../consumers/consumer-instance.ts';
import type { ConsumerInstances, InstanceName } from '../consumers/consumer-instances.ts';
import { createInstance } from '../consumers/create-instance.ts';
import type { RecordFormats } from '../record-format.ts';
import { RestError } from '../../requests/rest-error.ts';
import type { RestProxySettings } from '../rest-proxy-settings.ts';
import { responseType } from './content-type.ts';
import { type InstanceRoute, offsetRoutes } from './offset-routes.ts';
import { bodyFields, partitionsIn, shortListIn, topicIn } from './partition-fields.ts';
import { v2Route } from './v2-route.ts';

const INSTANCE = '/consumers/:group/instances/:instance';

export function consumerRoutes(
  context: GatewayContext,
  instances: ConsumerInstances,
  formats: RecordFormats,
  settings: RestProxySettings,
): Route[] {
  const logins = new WeakMap<ConsumerInstance, LastingLogin>();
  const route: InstanceRoute = (method, path, summary, handle) =>
    v2Route(method, `${INSTANCE}${path}`, summary, (request) =>
      instances.use(nameOf(request), ownerOf(request), (instance) => {
        logins.get(instance)?.renew(request.caller);
        return handle(instance, request);
      }),
    );
  return [
    v2Route('POST', '/consumers/:group', 'Creates a consumer instance', async (request) => {
      const group = request.params['group']!;
      const login = context.clients.lastingLoginOf(request.caller);
      const { kafka } = login;
      const body = (await readBody(request)) ?? {};
      const { name, create } = createInstance(group, body, { kafka, formats, clock: context.clock, settings });
      instances.add({ group, name }, ownerOf(request), () => {
        const instance = create();
        logins.set(instance, login);
        return instance;
      });
      const path = [group, 'instances', name].map(encodeURIComponent).join('/');
      return { instance_id: name, base_uri: `${context.baseUrl(request)}/consumers/${path}` };
    }),
    route('DELETE', '', 'Closes a consumer instance', (_, request) =>
      instances.delete(nameOf(request), ownerOf(request)),
    ),
    route(
      'POST',
      '/subscription',
      'Subscribes to topics, or to those that match a pattern',
      async (instance, request) => {
        const body = bodyFields(await readBody(request), ['topics', 'topic_pattern']);
        const topics = shortListIn('topics', body['topics']);
        const pattern = textIn('topic_pattern', body['topic_pattern']);
        if (topics !== undefined) await instance.select({ topics: topics.map((topic) => topicIn('topics', topic)) });
        else if (pattern !== undefined) await instance.select({ pattern: expressionOf(pattern) });
      },
    ),
    route('GET', '/subscription', 'Lists the topics of the subscription', async (instance) => ({
      topics: instance.topics,
    })),
    route('DELETE', '/subscription', 'Ends the subscription', (instance) => instance.unsubscribe()),
    route('POST', '/assignments', 'Reads exactly these partitions', async (instance, request) => {
      await instance.select({ partitions: partitionsIn(await readBody(request)) });
    }),
    route('GET', '/assignments', 'Lists the partitions that the instance reads', async (instance) => ({
      partitions: instance.assignment,
    })),
    route('GET', '/records', 'Returns the next records', async (instance, request) => {
      const { format } = responseType(request);
      if (format !== undefined && format !== instance.settings.format)
        throw new RestError(
          40601,
          'The requested embedded data format does not match the deserializer for this consumer instance',
        );
      const { method, signal } = request;
      // A response to HEAD has no body, so the records that it consumed would be lost.
      if (method === 'HEAD') throw new RestError(405, 'HTTP 405 Method Not Allowed');
      const views = await instance.read({
        timeoutMs: Math.min(instance.settings.timeoutMs, numberOf(request, 'timeout')),
        maxBytes: Math.min(settings.requestMaxBytes, numberOf(request, 'max_bytes')),
        signal,
      });
      // The signal aborts if the client leaves before the whole response is sent.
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

/** Returns a numeric query parameter, or Infinity if it is missing. Errors: RestError 400. */
function numberOf({ query }: HttpRequest, name: string): number {
  const text = query.get(name);
  // -1 stands for no limit.
  if (text === null || text === '-1') return Number.POSITIVE_INFINITY;
  if (/^\d+$/.test(text)) return Number(text);
  throw new RestError(400, `${name} must be a number`);
}

/** The pattern applies to whole names, as in Java. Errors: RestError 422. */
function expressionOf(pattern: string): RegExp {
  try {
    return new RegExp(`^(?:${pattern})$`);
  } catch (error) {
    throw new RestError(422, `topic_pattern is invalid: ${(error as Error).message}`);
  }
}
