/** The routes below `/connectors`. Source: ConnectorsResource. */

import { HIDDEN } from '@skarab/config';
import { type Properties, stringifyJson } from '@skarab/connector';
import { HttpError, type HttpResponse, json, text } from '@skarab/http';
import { asIs, type DeclaredRoute } from '@skarab/http/api';
import * as v from 'valibot';
import { ConnectError } from '../core/connect-error.ts';
import { connectorJob, type Job } from '../core/job.ts';
import type { ConnectorInfo } from '../core/views.ts';
import { type Herder, throwIfInvalid } from '../herder/herder.ts';
import type { ConnectorOffset } from '../herder/offset-admin.ts';
import * as schemas from './api-schemas.ts';
import { type ApiCall, type ApiDependencies, connectRoutes, parseConfigJson } from './api-style.ts';

const ONE = '/connectors/:connector';
const ACCEPTED = { statuses: [202] };

/**
 * Rejects a configuration that has null values.
 *
 * @throws ConnectError 400.
 */
export function withoutNulls(config: Readonly<Record<string, string | null>>): Properties {
  const nulls = Object.values(config).filter((value) => value === null);
  throwIfInvalid(nulls.map(() => 'Null value can not be supplied as the configuration value.'));
  return config as Properties;
}

/**
 * Rethrows an error with a clearer message if the user sent the body format of `POST /connectors` to `PUT …/config`.
 */
function explainWrapped(error: unknown): never {
  if (!(error instanceof HttpError && error.message.startsWith('config must be'))) throw error;
  throw new ConnectError(
    400,
    'Send only the settings here, without {"name", "config"} around them. That form is for POST /connectors.',
  );
}

function created({ request }: ApiCall, info: ConnectorInfo, scheme: string): HttpResponse {
  const { status, headers, body } = json(201, info);
  const host = request.headers.host ?? request.headers[':authority'];
  const location = `${host === undefined ? '' : `${scheme}://${host}`}/connectors/${encodeURIComponent(info.name.toWellFormed())}`;
  return { status, headers: { ...headers, location }, body };
}

function parseTaskId({ name, request }: ApiCall): Job {
  const task = request.params['task']!;
  if (!/^\d{1,9}$/.test(task)) throw new HttpError(404, '');
  return { connector: name, task: Number(task) };
}

/** Builds the response for `?expand=`. As on the JVM, a connector that has no status yet is omitted. */
function expanded(herder: Herder, sections: readonly string[]) {
  const entries = herder.connectors().flatMap((name) => {
    try {
      const status = sections.includes('status') && { status: herder.status(name) };
      return [[name, { ...status, ...(sections.includes('info') && { info: herder.info(name) }) }] as const];
    } catch (error) {
      if (error instanceof ConnectError) return [];
      throw error;
    }
  });
  return Object.fromEntries(entries);
}

export function configRoutes(dependencies: ApiDependencies): DeclaredRoute[] {
  const route = connectRoutes(dependencies, parseConfigJson);
  const { scheme } = dependencies;
  const list = { query: { expand: v.array(v.string()) }, returns: schemas.CONNECTORS };
  const create = { body: schemas.NEW_CONNECTOR, returns: schemas.CONNECTOR, statuses: [201] };
  const change = { body: schemas.GIVEN_CONFIG, returns: schemas.CONNECTOR };

  return [
    route('GET /connectors', 'Lists the connectors', list, async ({ herder }, { query }) =>
      query.expand.length === 0 ? herder.connectors() : expanded(herder, query.expand),
    ),
    route('POST /connectors', 'Creates a connector', create, async (call, { body }) => {
      const { name = '', config, initial_state: state } = await body();
      const target = state === 'RUNNING' ? 'STARTED' : state;
      const given = await call.herder.restoreSecrets(name.trim(), withoutNulls(config));
      const { info } = await call.herder.put(name.trim(), given, { mayReplace: false, target });
      return asIs(created(call, info, scheme));
    }),
    route(`GET ${ONE}`, 'Returns a connector', { returns: schemas.CONNECTOR }, async ({ herder, name }) =>
      herder.info(name),
    ),
    route(`DELETE ${ONE}`, 'Deletes a connector', {}, ({ herder, name }) => herder.delete(name)),
    route(
      `GET ${ONE}/config`,
      'Returns the configuration',
      { returns: schemas.CONNECTOR_CONFIG },
      async ({ herder, name }) => herder.info(name).config,
    ),
    route(
      `PUT ${ONE}/config`,
      'Creates or replaces a connector',
      { ...change, statuses: [200, 201] },
      async (call, { body }) => {
        const config = await call.herder.restoreSecrets(call.name, withoutNulls(await body().catch(explainWrapped)));
        // Forward the real secrets, because a JVM leader would store `[hidden]` literally.
        call.forwardAs(config);
        const { isNew, info } = await call.herder.put(call.name, config);
        return isNew ? asIs(created(call, info, scheme)) : info;
      },
    ),
    route(`PATCH ${ONE}/config`, 'Changes some settings', change, async ({ herder, name, forwardAs }, { body }) => {
      const changes = await body();
      if (Object.values(changes).includes(HIDDEN)) {
        await herder.refresh();
        const { config } = herder.info(name);
        forwardAs(
          Object.fromEntries(
            Object.entries(changes).filter(([key, value]) => value !== HIDDEN || config[key] !== HIDDEN),
          ),
        );
      }
      return herder.patch(name, changes);
    }),
    route(
      `GET ${ONE}/tasks`,
      'Returns the configurations of the tasks',
      { returns: schemas.TASKS },
      async ({ herder, name }) => herder.tasks(name),
    ),
  ];
}

export function stateRoutes(dependencies: ApiDependencies): DeclaredRoute[] {
  const route = connectRoutes(dependencies);
  const restart = {
    query: { includeTasks: schemas.flag(false), onlyFailed: schemas.flag(false) },
    returns: schemas.STATUS,
    statuses: [202],
  };

  return [
    route(
      `GET ${ONE}/status`,
      'Returns the states of a connector and its tasks',
      { returns: schemas.STATUS },
      async ({ herder, name }) => herder.status(name),
    ),
    route(
      `GET ${ONE}/tasks/:task/status`,
      'Returns the state of a task',
      { returns: schemas.TASK_STATUS },
      async (call) => call.herder.taskStatus(parseTaskId(call)),
    ),
    route(`PUT ${ONE}/pause`, 'Pauses a connector', ACCEPTED, ({ herder, name }) => herder.setTarget(name, 'PAUSED')),
    route(`PUT ${ONE}/resume`, 'Resumes a connector', ACCEPTED, ({ herder, name }) =>
      herder.setTarget(name, 'STARTED'),
    ),
    route(`PUT ${ONE}/stop`, 'Stops a connector and removes its tasks', {}, ({ herder, name }) =>
      herder.setTarget(name, 'STOPPED'),
    ),
    route(
      `POST ${ONE}/restart`,
      'Restarts a connector, and its tasks if asked',
      restart,
      async ({ herder, name }, { query }) => {
        if (query.includeTasks || query.onlyFailed) return herder.restart(name, query);
        await herder.restartJob(connectorJob(name));
        return asIs({ status: 204, headers: {}, body: '' });
      },
    ),
    route(`POST ${ONE}/tasks/:task/restart`, 'Restarts a task', {}, async (call) =>
      call.herder.restartJob(parseTaskId(call)),
    ),
    route(
      `GET ${ONE}/topics`,
      'Lists the topics that a connector has used',
      { returns: schemas.TOPICS },
      async ({ herder, name }) => {
        return { [name]: { topics: herder.topics(name) } };
      },
    ),
    route(
      `PUT ${ONE}/topics/reset`,
      'Resets the list of topics that a connector has used',
      ACCEPTED,
      ({ herder, name }) => herder.resetTopics(name),
    ),
  ];
}

export function offsetRoutes(dependencies: ApiDependencies): DeclaredRoute[] {
  const route = connectRoutes(dependencies);
  const message = { returns: schemas.MESSAGE };

  return [
    route(`GET ${ONE}/offsets`, 'Returns the offsets', { returns: schemas.OFFSETS }, async ({ herder, name }) =>
      asIs(text(200, stringifyJson({ offsets: await herder.offsets(name) }), 'application/json')),
    ),
    route(
      `PATCH ${ONE}/offsets`,
      'Alters offsets of a stopped connector',
      { ...message, body: schemas.OFFSETS },
      async ({ herder, name }, { body }) => {
        const { offsets = [] } = await body();
        if (offsets.length === 0)
          throw new ConnectError(400, 'Partitions / offsets need to be provided for an alter offsets request');
        return { message: await herder.changeOffsets(name, offsets as ConnectorOffset[]) };
      },
    ),
    route(`DELETE ${ONE}/offsets`, 'Resets the offsets of a stopped connector', message, async ({ herder, name }) => {
      return { message: await herder.changeOffsets(name) };
    }),
  ];
}
