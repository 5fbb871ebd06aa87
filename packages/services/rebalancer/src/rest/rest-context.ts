/** The dependencies of the REST routes. */
import { HttpError, type HttpRequest } from '@skarab/http';
import type { DeclareRoute } from '@skarab/http/api';
import type { ServiceContext } from '@skarab/service';
import type { Rebalancer } from '../host/rebalancer.ts';
import type { Monitor, ServerSettings } from '../server/monitor.ts';
import type { UserTasks } from './user-tasks.ts';

export interface RestContext {
  readonly rebalancer: Rebalancer;
  readonly monitor: Monitor;
  readonly settings: ServerSettings;
  readonly context: ServiceContext;
  readonly tasks: UserTasks;
  readonly route: DeclareRoute<HttpRequest>;
}

/** @throws HttpError 403 unless the caller may change the cluster. */
export function checkAdmin({ settings: { admins } }: RestContext, { caller }: HttpRequest): void {
  const { name } = caller.principal;
  if (admins.length > 0 && !admins.includes(name))
    throw new HttpError(403, `${name} may not start or stop executions, because admin.users does not list this user`);
}
