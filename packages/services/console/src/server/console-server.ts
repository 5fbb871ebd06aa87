/** The console as a service: it wires the page, the login and the API to its clusters. */

import { ConfigError } from '@skarab/base';
import { type OptionsOf, resolveSettings } from '@skarab/config/settings';
import { isLoopback, withoutEffect } from '@skarab/http';
import { Service, type ServiceContext, type ServiceLogic, type ServiceOptions } from '@skarab/service';
import { consoleService } from '../definition.ts';
import { FilterThreads } from '../filter/filter-threads.ts';
import { AuditLog } from '../host/audit-log.ts';
import { Cluster, type ClusterOptions } from '../host/cluster.ts';
import { ConsoleError, renderError } from '../host/console-error.ts';
import { loginRoutes } from '../login/login-routes.ts';
import { Sessions } from '../login/sessions.ts';
import { Api, type ConsoleDependencies } from '../routes/api.ts';
import { brokerRoutes } from '../routes/broker-routes.ts';
import { connectorChangeRoutes, connectorRoutes, pluginRoutes } from '../routes/connector-routes.ts';
import { deletionRoutes } from '../routes/deletion-routes.ts';
import { groupRoutes } from '../routes/group-routes.ts';
import { healthRoutes } from '../routes/health-routes.ts';
import { linkRoutes } from '../routes/link-routes.ts';
import { pageRoutes } from '../routes/page-routes.ts';
import { produceRoutes } from '../routes/produce-routes.ts';
import { rebalanceRoutes } from '../routes/rebalance-routes.ts';
import { recordRoutes } from '../routes/record-routes.ts';
import { redriveRoutes } from '../routes/redrive-routes.ts';
import { registrationRoutes, schemaRoutes } from '../routes/schema-routes.ts';
import { securityRoutes } from '../routes/security-routes.ts';
import { topicRoutes } from '../routes/topic-routes.ts';
import { consoleSettings } from './console-settings.ts';

export interface ConsoleOptions extends ServiceOptions {
  readonly settings?: OptionsOf<typeof consoleSettings> | undefined;
  /** The options of the first cluster, which is the one that the `kafka` option connects to. */
  readonly cluster?: Omit<ClusterOptions, 'kafka'> | undefined;
  readonly furtherClusters?: readonly ClusterOptions[] | undefined;
}

/**
 * Serves the console's web UI and its API. It connects to a cluster only when a user looks at it.
 *
 * @example
 * await using server = await ConsoleServer.start({ kafka: new Kafka({ bootstrapServers: 'localhost:9092' }) });
 * console.log(`Open ${server.url}`);
 */
export class ConsoleServer extends Service {
  /**
   * @throws ConfigError
   * @throws TransportError LISTEN.
   */
  static start(options: ConsoleOptions): Promise<ConsoleServer> {
    const own = ['settings', 'cluster', 'furtherClusters'];
    return new ConsoleServer(consoleService, options, own, (context) => consoleLogic(options, context)).open();
  }
}

/** The route groups below `clusters/NAME`. */
const CLUSTER_ROUTES = [
  healthRoutes,
  topicRoutes,
  recordRoutes,
  produceRoutes,
  redriveRoutes,
  deletionRoutes,
  groupRoutes,
  brokerRoutes,
  securityRoutes,
  schemaRoutes,
  registrationRoutes,
  linkRoutes,
  connectorRoutes,
  connectorChangeRoutes,
  pluginRoutes,
  rebalanceRoutes,
];

export function consoleLogic(options: ConsoleOptions, context: ServiceContext): ServiceLogic {
  const { kafka, host = '127.0.0.1', cluster, furtherClusters = [] } = options;
  const settings = resolveSettings(consoleSettings, options.settings ?? {});
  const isOpen = settings.login === 'NONE' && options.http?.authentication?.allowsAnonymous !== false;
  if (isOpen && !settings.allowsAnonymous && !isLoopback(host)) {
    const text = `Everybody who reaches ${host} could read all records. Set login.method to KAFKA or OIDC, or else allow.anonymous=true`;
    throw new ConfigError('login.method', 'NONE', '', text);
  }

  const { oidcIssuer, oidcUsers, oidcGroups, oidcWriteGroups, oidcDomains } = settings;
  const hasAllowlist = [oidcUsers, oidcGroups, oidcDomains].some(({ length }) => length > 0);
  if (settings.login !== 'OIDC' && (hasAllowlist || oidcWriteGroups.length > 0 || oidcIssuer !== undefined))
    throw withoutEffect('oidc.*', 'it needs login.method=OIDC');

  if (
    settings.login === 'OIDC' &&
    !hasAllowlist &&
    [cluster, ...furtherClusters].some((one) => one?.userMechanism === 'NONE')
  )
    context.logger.warn({}, 'Every account of the issuer has the permissions of the console: set oidc.allowed.groups');

  const all = [{ ...cluster, kafka }, ...furtherClusters].map((one) => new Cluster(one, settings, context));
  const clusters = new Map(all.map((one) => [one.name, one]));
  if (clusters.size < all.length) throw new ConfigError('cluster.name', null, '', 'Two clusters have the same name');

  const audit = new AuditLog(settings.auditFile, context);
  const dependencies: ConsoleDependencies = {
    settings,
    context,
    clusters,
    filterThreads: new FilterThreads(context.clock),
    sessions: new Sessions(settings, context, audit),
    audit,
  };
  const api = new Api(dependencies);
  const routes = [...pageRoutes(), ...loginRoutes(api), ...CLUSTER_ROUTES.flatMap((routesOf) => routesOf(api))];

  return {
    api: { routes, renderError, publicUrl: settings.publicUrl, hasOwnAuthentication: settings.login !== 'NONE' },
    authorizeMetrics: async (request) => {
      if (!settings.hasPublicMetrics && (await api.callerOf(request)) === undefined)
        throw new ConsoleError(401, 'Log in first.', 'For a scraper, set metrics.allow.anonymous=true.');
    },
    open: () => dependencies.audit.open(),
    // Always ready, because the console is needed most when its cluster is down.
    reasonNotReady: () => undefined,
    close: async () => void (await Promise.all([...all, dependencies.filterThreads].map((one) => one.close()))),
  };
}
