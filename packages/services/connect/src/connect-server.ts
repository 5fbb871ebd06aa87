/** A worker of Kafka Connect with its REST API. */
import { checkOwnership } from '@skarab/base/private-directory';
import type { Properties } from '@skarab/connector';
import {
  type HttpError,
  type HttpResponse,
  type HttpSecurity,
  HttpServer,
  isLoopback,
  json,
  type Route,
} from '@skarab/http';
import { openApiRoute } from '@skarab/http/api';
import { Service, type ServiceContext, type ServiceLogic, type ServiceOptions } from '@skarab/service';
import { ConnectWorker, type WorkerOptions } from './connect-worker.ts';
import type { TargetState } from './core/config-records.ts';
import { ConnectError } from './core/connect-error.ts';
import { isFileConnector } from './core/plugin-catalogue.ts';
import { connectService } from './definition.ts';
import type { Herder } from './herder/herder.ts';
import { resourcesIn } from './plugins/allowlist.ts';
import { ERROR } from './rest/api-schemas.ts';
import { configRoutes, offsetRoutes, stateRoutes } from './rest/connector-routes.ts';
import { loggerRoutes, pluginRoutes } from './rest/worker-info-routes.ts';
import { errorResponse, httpLeaderPort, workerRoutes } from './rest/worker-routes.ts';
import { clusterSettings, taskSettings } from './worker-settings.ts';

/** A connector that a standalone worker creates when it starts. */
export interface InitialConnector {
  /** The name of the connector. */
  readonly name: string;
  /** The connector's configuration. */
  readonly config: Properties;
  /** The connector's initial target state. Default: STARTED. */
  readonly target?: TargetState | undefined;
}

/** An additional HTTP listener of a worker. */
export interface Listener extends Pick<ServiceOptions, 'http'> {
  /** The address to listen on. */
  readonly host: string;
  /** The port to listen on, or 0 for any free port. */
  readonly port: number;
  /**
   * Whether this is an admin listener, which serves only `/admin/loggers`. Default: false, so it serves the same routes
   * as the main listener.
   */
  readonly isAdmin?: boolean | undefined;
}

/** The options of `ConnectServer.start`. */
export interface ConnectServerOptions extends ServiceOptions, WorkerOptions {
  /** The port that this worker advertises to other workers. Default: the port that it listens on. */
  readonly advertisedPort?: number | undefined;
  /** The URL scheme that this worker advertises to other workers. Default: the scheme of its main listener. */
  readonly advertisedScheme?: 'http' | 'https' | undefined;
  /**
   * Additional listeners. The main listener, which is the advertised one, is given by `host` and `port`. Default: none.
   */
  readonly listeners?: readonly Listener[] | undefined;
  /** Whether the listeners of the REST API also serve `/admin/loggers`. Default: true. */
  readonly servesLoggers?: boolean | undefined;
  /** The connectors that a standalone worker creates at startup. Startup fails if one is invalid. */
  readonly connectors?: readonly InitialConnector[] | undefined;
}

const OWN_OPTIONS: readonly (keyof ConnectServerOptions)[] = [
  'properties',
  'plugins',
  'offsetFile',
  'ownPaths',
  'clients',
  'providers',
  'onRebalanced',
  'advertisedPort',
  'advertisedScheme',
  'listeners',
  'servesLoggers',
  'connectors',
];
/**
 * The body size limit is large, because one inter-worker request carries the configurations of all tasks of a
 * connector.
 */
const MAX_BODY_BYTES = 16 << 20;
const STOP_TIMEOUT_MS = 5000;
const COORDINATOR_LOST =
  'Worker was unable to handle this request and may be unable to handle other requests. It cannot reach its group in Kafka.';
const STARTING = 'Worker is still starting up.';
/** Maps an HTTP status to the message that a JVM worker sends when a request fails before it reaches a handler. */
const STATUS_MESSAGES: Readonly<Record<number, string>> = {
  404: 'HTTP 404 Not Found',
  405: 'HTTP 405 Method Not Allowed',
  415: 'HTTP 415 Unsupported Media Type',
};

/**
 * A worker with the REST API of Kafka Connect. Workers with the same `groupId` and topics form one cluster.
 *
 * @example
 * await using server = await ConnectServer.start({ kafka: new Kafka({ bootstrapServers: 'localhost:9092' }) });
 * console.log(server.url); // http://127.0.0.1:8083
 */
export class ConnectServer extends Service {
  #logic!: ConnectLogic;

  /**
   * Starts a worker, by default on port 8083, and resolves when it has joined its group.
   *
   * @throws the errors of `ConnectWorker.start`.
   * @throws TransportError LISTEN.
   */
  static async start(options: ConnectServerOptions): Promise<ConnectServer> {
    const ownOptions = [...Object.keys(taskSettings), ...Object.keys(clusterSettings), ...OWN_OPTIONS];
    let logic!: ConnectLogic;
    const server = new ConnectServer(connectService, options, ownOptions, (context) => {
      logic = new ConnectLogic(options, context);
      return logic;
    });
    server.#logic = logic;
    return server.open();
  }

  /** The herder, which manages connectors directly, without HTTP. */
  get herder(): Herder {
    return this.#logic.worker().herder;
  }
}

const isOnLoopback = ({ host = 'localhost' }: Pick<ServiceOptions, 'host'>): boolean => isLoopback(host);
const schemeOf = ({ certificates }: HttpSecurity = {}): string => (certificates === undefined ? 'http' : 'https');

/**
 * Extends the allowlists with the files and URLs of the connectors given on the command line. Such connectors are
 * trusted, because the worker's operator has configured them.
 */
function allowlistsFor({ connectors = [], ...options }: ConnectServerOptions): WorkerOptions {
  // Check the ownership of each allowed directory. In a shared location, another local user could otherwise replace the
  // directory with a symbolic link.
  for (const path of options.fileDirectories ?? []) checkOwnership(path, { claim: true });
  const usesFileConnector = ({ config }: InitialConnector): boolean => isFileConnector(config['connector.class'] ?? '');
  const named = connectors.flatMap((connector) => resourcesIn(connector.config, usesFileConnector(connector)));
  const extended = (name: 'fileDirectories' | 'allowedOauthUrls'): string[] => [
    ...(options[name] ?? []),
    ...named.filter(({ list }) => list === name).map(({ value }) => value),
  ];
  return {
    hasFileConnectors: options.hasFileConnectors ?? (connectors.some(usesFileConnector) || undefined),
    fileDirectories: extended('fileDirectories'),
    ownPaths: named
      .filter(({ list }) => list === 'allowedPaths')
      .map(({ value }) => value)
      .concat(options.ownPaths ?? []),
    allowedOauthUrls: extended('allowedOauthUrls'),
  };
}

class ConnectLogic implements ServiceLogic {
  readonly api: ServiceLogic['api'];
  readonly #options: ConnectServerOptions;
  readonly #context: ServiceContext;
  /** The TLS certificates for requests to other workers, taken from the first listener that has certificates. */
  readonly #outgoing: Pick<HttpSecurity, 'certificates'>;
  readonly #servers: HttpServer[] = [];
  #worker: ConnectWorker | undefined;
  /** Whether the worker has joined its group and created its initial connectors. */
  #isOpen = false;
  #failure: Error | undefined;

  constructor(options: ConnectServerOptions, context: ServiceContext) {
    const certificates = [options, ...(options.listeners ?? [])].find(({ http }) => http?.certificates)?.http
      ?.certificates;
    this.#options = options;
    this.#context = context;
    this.#outgoing = certificates === undefined ? {} : { certificates };
    this.api = this.#createApi(options);
  }

  #createApi({ http, isAdmin }: Pick<Listener, 'http' | 'isAdmin'>): ServiceLogic['api'] {
    const { clock, logger, healthRoutes } = this.#context;
    const { servesLoggers = true } = this.#options;
    const security = { ...this.#outgoing, ...http };
    const dependencies = { worker: () => this.worker(), scheme: schemeOf(http), security, clock, logger };
    const renderError = ({ status, message }: HttpError) => errorResponse(status, STATUS_MESSAGES[status] ?? message);
    if (isAdmin) return { routes: loggerRoutes(dependencies), renderError };

    const health: Route = {
      method: 'GET',
      path: '/health',
      summary: 'Returns whether the worker is ready',
      handle: () => this.#health(),
    };

    const described = [
      ...pluginRoutes(dependencies),
      health,
      ...configRoutes(dependencies),
      ...stateRoutes(dependencies),
      ...offsetRoutes(dependencies),
      ...(servesLoggers ? loggerRoutes(dependencies) : []),
    ];
    const about = { title: 'Skarab Connect', description: 'The REST API of Kafka Connect.', error: ERROR };

    return {
      routes: [
        ...described,
        ...workerRoutes(() => this.worker().herder, security),
        openApiRoute(about, [...described, ...healthRoutes]),
      ],
      limits: { maxBodyBytes: MAX_BODY_BYTES },
      renderError,
    };
  }

  worker(): ConnectWorker {
    if (this.#worker === undefined) throw new ConnectError(503, STARTING, { retriable: true });
    return this.#worker;
  }

  async open(): Promise<void> {
    const options = this.#options;
    const { address, metrics, fail, logger } = this.#context;
    const { scheme, host, port } = address();
    const hostAndPort = `${host.includes(':') ? `[${host}]` : host}:${options.advertisedPort ?? port}`;
    const url = `${options.advertisedScheme ?? scheme}://${hostAndPort}/`;
    if (isOnLoopback(options) && !isLoopback(host))
      logger.warn(
        { host },
        'the worker listens only on loopback, but advertises another host: set listeners=http://0.0.0.0:8083',
      );

    for (const listener of options.listeners ?? []) await this.#listen(listener);
    const worker = await ConnectWorker.start({
      ...options,
      ...allowlistsFor(options),
      url,
      metrics,
      leaderPort: httpLeaderPort(this.#outgoing),
    });

    this.#worker = worker;
    worker.failed.catch((error: Error) => {
      this.#failure = error;
      fail(error);
    });
    for (const { name, config, target } of options.connectors ?? [])
      await worker.herder.put(name, config, { mayReplace: false, target });
    this.#isOpen = true;
  }

  reasonNotReady(): string | undefined {
    return this.#worker === undefined ? 'the worker has not joined its group yet' : undefined;
  }

  async close(): Promise<void> {
    await Promise.all(this.#servers.map((server) => server.stop(STOP_TIMEOUT_MS)));
    await this.#worker?.close();
  }

  async #listen(listener: Listener): Promise<void> {
    const { host, port, http, isAdmin } = listener;
    const { clock, logger, metrics, healthRoutes } = this.#context;
    const { tracing, keepsProcessAlive } = this.#options;
    const api = this.#createApi(listener);
    const routes = [...(isAdmin ? [] : healthRoutes), ...api.routes];

    const server = new HttpServer({
      ...api,
      ...http,
      routes,
      host,
      ownHosts: [this.#context.address().host],
      port,
      keepsProcessAlive,
      metrics,
      tracing,
      clock,
      logger,
    });

    await server.start();
    this.#servers.push(server);
    logger.info({ scheme: schemeOf(http), host, port: server.port, isAdmin }, 'Listening on an additional address');
  }

  #health(): HttpResponse {
    if (!this.#isOpen) return json(503, { status: 'starting', message: STARTING });
    if (this.#failure !== undefined) return json(500, { status: 'unhealthy', message: this.#failure.message });
    if (this.worker().hasLostCoordinator) return json(500, { status: 'unhealthy', message: COORDINATOR_LOST });
    return json(200, { status: 'healthy', message: 'Worker has completed startup and is ready to handle requests.' });
  }
}
