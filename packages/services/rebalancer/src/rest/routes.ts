/** The REST API of Cruise Control. Source: https://github.com/linkedin/cruise-control/wiki/REST-APIs */
import { KafkaError } from '@skarab/base';
import { HttpError, type HttpRequest, type Route } from '@skarab/http';
import { checkParameters, openApiRoute, routesIn } from '@skarab/http/api';
import * as v from 'valibot';
import { loadRoutes } from './load-routes.ts';
import { operationRoutes } from './operation-routes.ts';
import type { RestContext } from './rest-context.ts';
import { stateRoutes } from './state-routes.ts';
import { UserTasks } from './user-tasks.ts';

const INFO = {
  title: 'Skarab rebalancer',
  description: "Proposes and executes moves that rebalance a Kafka cluster. The endpoints are Cruise Control's.",
  error: v.object({ errorMessage: v.string(), stackTrace: v.string(), version: v.number() }),
};

/** Lowercases the parameter names, because Cruise Control accepts them in any case, such as `dryRun`. */
function lowerNames(query: URLSearchParams): void {
  for (const [name, value] of [...query]) {
    if (name === name.toLowerCase()) continue;
    query.delete(name);
    query.append(name.toLowerCase(), value);
  }
}

export function restRoutes(dependencies: Omit<RestContext, 'tasks' | 'route'>): Route[] {
  const { clock, healthRoutes } = dependencies.context;
  const route = routesIn<HttpRequest>({
    prefix: '/kafkacruisecontrol',
    clock,
    serve: async (request, respond, { query = {} }) => {
      lowerNames(request.query);
      checkParameters(query, request.query);
      return await respond(request).catch((error: unknown) => {
        if (error instanceof HttpError || !(error instanceof KafkaError)) throw error;
        throw new HttpError(error.code === 'INVALID_REQUEST' ? 400 : 500, error.message);
      });
    },
  });
  const rest = { ...dependencies, route, tasks: new UserTasks(clock, dependencies.settings.maxActiveTasks) };
  const routes = [...operationRoutes(rest), ...stateRoutes(rest), ...loadRoutes(rest)];
  return [...routes, openApiRoute(INFO, [...routes, ...healthRoutes])];
}
