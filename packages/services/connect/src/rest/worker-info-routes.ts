/**
 * The routes about the worker itself: its version, its plugins and its loggers. Source: RootResource,
 * ConnectorPluginsResource, LoggingResource.
 */
import { KAFKA_VERSION } from '@skarab/base';
import { asIs, type DeclaredRoute, maybe, tolerantObject } from '@skarab/http/api';
import * as v from 'valibot';
import { ConnectError } from '../core/connect-error.ts';
import { CONNECTOR_TYPES, hasVersion, PLUGIN_TYPES } from '../core/plugin-catalogue.ts';
import { describeSettings } from '../core/validation-report.ts';
import { levelNamed } from '../herder/loggers.ts';
import { VERSION } from '../plugins/built-in-plugins.ts';
import * as schemas from './api-schemas.ts';
import { type ApiDependencies, connectRoutes, parseConfigJson } from './api-style.ts';
import { withoutNulls } from './connector-routes.ts';

const withoutSuffix = (name: string): string => name.replace(/(?<=.)Connector$/, '');

export function pluginRoutes(dependencies: ApiDependencies): DeclaredRoute[] {
  const route = connectRoutes(dependencies, parseConfigJson);
  const root = { returns: v.object({ version: v.string(), commit: v.string(), kafka_cluster_id: v.string() }) };
  const list = {
    query: { connectorsOnly: schemas.flag(true) },
    returns: v.array(v.object({ class: v.string(), type: v.string(), version: v.string() })),
  };
  const describe = { query: { version: v.optional(v.string(), 'latest') }, returns: v.array(schemas.DEFINITION) };
  const validate = { body: schemas.GIVEN_CONFIG, returns: schemas.VALIDATION };

  return [
    route('GET /', 'Returns the versions of the worker and the ID of its Kafka cluster', root, async ({ worker }) => {
      return { version: KAFKA_VERSION, commit: `skarab-${VERSION}`, kafka_cluster_id: worker.clusterId };
    }),
    route('GET /connector-plugins', 'Lists the plugins', list, async ({ herder }, { query }) =>
      (query.connectorsOnly ? CONNECTOR_TYPES : PLUGIN_TYPES).flatMap((type) =>
        herder.plugins.ofTypes([type]).map(({ className, version }) => ({ class: className, type, version })),
      ),
    ),
    route(
      'GET /connector-plugins/:plugin/config',
      'Describes the settings of a plugin',
      describe,
      async ({ herder, name }, { query }) => {
        const entry = herder.plugins.find(name, PLUGIN_TYPES);
        if (entry === undefined || !hasVersion(entry.version, query.version))
          throw new ConnectError(404, `Unknown plugin ${name}.`);
        return describeSettings(entry);
      },
    ),
    route(
      'PUT /connector-plugins/:plugin/config/validate',
      'Validates a configuration',
      validate,
      async ({ herder, name }, { body }) => {
        const config = withoutNulls(await body());
        const included = config['connector.class'];
        const [inBody, inPath] = [included, name].map((one) => herder.plugins.find(one, CONNECTOR_TYPES));
        const isSame =
          included === undefined ||
          withoutSuffix(included).endsWith(withoutSuffix(name)) ||
          (inBody !== undefined && inBody === inPath);
        if (!isSame)
          throw new ConnectError(400, `Included connector type ${included} does not match request type ${name}`);
        return herder.validate(config);
      },
    ),
  ];
}

export function loggerRoutes(dependencies: ApiDependencies): DeclaredRoute[] {
  const route = connectRoutes(dependencies);
  const change = {
    query: { scope: v.optional(v.string(), 'worker') },
    body: tolerantObject({ level: maybe(v.string()) }),
    returns: v.array(v.string()),
  };

  return [
    route(
      'GET /admin/loggers',
      'Lists the loggers',
      { returns: v.record(v.string(), schemas.LOGGER) },
      async ({ worker }) => Object.fromEntries(worker.loggers.all()),
    ),
    route(
      'GET /admin/loggers/:logger',
      'Returns the level of a logger',
      { returns: schemas.LOGGER },
      async ({ worker, name }) => {
        const found = worker.loggers.all().get(name);
        if (found === undefined) throw new ConnectError(404, `Logger ${name} not found.`);
        return found;
      },
    ),
    route(
      'PUT /admin/loggers/:logger',
      'Sets a level on this worker, or on all',
      change,
      async ({ worker, name }, { query, body }) => {
        const { level: given } = await body();
        if (given === undefined) throw new ConnectError(400, "Desired 'level' parameter was not specified in request.");
        const level = levelNamed(given);
        if (level === undefined) throw new ConnectError(404, `invalid log level '${given}'.`);
        if (query.scope.toLowerCase() !== 'cluster') return worker.loggers.set(name, level);
        await worker.herder.setClusterLogLevel(name, given);
        return asIs({ status: 204, headers: {}, body: '' });
      },
    ),
  ];
}
