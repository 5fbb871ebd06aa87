/**
 * Routes that turn errors of Kafka into HTTP errors, and are protected from pages of other origins.
 */
import { HttpError, type HttpRequest, type HttpResponse, type Route } from '@skarab/http';
import { restErrorOf } from '../rest-proxy/kafka-failure.ts';

/** Types that a browser sends for pages of other origins without asking this server first. Source: Fetch Standard, CORS-safelisted request-header. */
const PAGE_TYPES = /^\s*(text\/plain|application\/x-www-form-urlencoded|multipart\/form-data)\s*(;|$)/i;

export function kafkaRoute(
  method: string,
  path: string,
  summary: string,
  handle: (request: HttpRequest) => Promise<HttpResponse>,
): Route {
  return {
    method,
    path,
    summary,
    handle: async (request) => {
      if (method !== 'GET') checkSender(request);
      try {
        return await handle(request);
      } catch (error) {
        throw restErrorOf(error) ?? error;
      }
    },
  };
}

/** Refuses requests that a page of another origin could send with the permissions of its visitor. Errors: HttpError 415. */
function checkSender({ headers }: HttpRequest): void {
  const { origin, host, 'content-type': type } = headers;
  if (origin === undefined || URL.parse(origin)?.host === host) return;
  if (type === undefined || PAGE_TYPES.test(type))
    throw new HttpError(415, 'pages of other origins must send a content type such as application/json');
}
