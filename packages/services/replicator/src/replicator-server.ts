/**
 * Adds an HTTP server to the replicator, for metrics, health checks and the internal REST API between its processes.
 */
import { ConfigError } from '@skarab/base';
import { ConnectError, httpLeaderPort, parseWorkerOptions, toHttpProperties, workerRoutes } from '@skarab/connect';
import type { Properties } from '@skarab/connector';
import { type HttpEnvironment, type HttpRequest, parseHttpProperties, withoutEffect } from '@skarab/http';
import { Service, type ServiceContext, type ServiceLogic, type ServiceOptions } from '@skarab/service';
import { type Flow, HTTP_PROPERTY, isTrue, workerProperties } from './core/flows.ts';
import { mapFlows, withResolvedFile } from './replication-file.ts';
import { Replicator, type ReplicatorOptions } from './replicator.ts';

type Options = ReplicatorOptions &
  HttpEnvironment & { readonly address?: Pick<ServiceOptions, 'host' | 'port'> | undefined };

const KIND = { title: 'replicator', defaultPort: 8083 };
const INTERNAL_REST = 'dedicated.mode.enable.internal.rest';

/**
 * Starts a replicator from its properties. It also starts an HTTP server in these cases:
 *
 * - The file sets `listeners`.
 * - The file enables the internal REST API.
 * - `address` is given. It overrides the file.
 *
 * @throws the errors of `Replicator.start`.
 * @throws TransportError LISTEN.
 */
export async function startReplication(options: Options): Promise<Service | Replicator> {
  const file = withResolvedFile(options, (resolved) => resolved);
  const listens = isTrue(file[INTERNAL_REST]) || file['listeners'] !== undefined || options.address !== undefined;
  const unused = listens ? undefined : Object.keys(file).find((name) => HTTP_PROPERTY.test(name));
  if (unused !== undefined) throw withoutEffect(unused, 'the replicator has no HTTP server without listeners');
  return listens ? ReplicatorServer.start(file, options) : Replicator.start(options);
}

class ReplicatorServer extends Service {
  static async start(file: Properties, options: Options): Promise<Service> {
    const { listeners = 'http://:8083', 'rest.advertised.host.name': advertisedHost } = file;
    const isOwn = (name: string): boolean =>
      name.startsWith('listeners.') ||
      HTTP_PROPERTY.test(name) ||
      (/^sasl\.oauthbearer\.(jwks|expected|allow)\./.test(name) &&
        /bearer/i.test(file['authentication.method'] ?? '')) ||
      (name.startsWith('ssl.') && /^\s*https/i.test(listeners));
    const own = new Map([...Object.entries(file).filter(([name]) => isOwn(name)), ['listeners', listeners]]);
    const { host, port, ...http } = parseHttpProperties(toHttpProperties(own), options);
    const { kafka } = mapFlows(options, (flow, resolved) =>
      parseWorkerOptions(new Map(Object.entries(workerProperties(resolved, flow)))),
    )[0]!;
    const { clock, logger, random } = options;
    const service = { kafka, host, port, advertisedHost, http, clock, logger, random, ...options.address };
    return new ReplicatorServer(KIND, service, [], (context) =>
      createServiceLogic(file, options, service, context),
    ).open();
  }
}

function createServiceLogic(
  file: Properties,
  options: Options,
  { http }: ServiceOptions,
  context: ServiceContext,
): ServiceLogic {
  const hasPeers = isTrue(file[INTERNAL_REST]);
  let replicator: Replicator | undefined;

  const herderOf = ({ params }: HttpRequest) => {
    const flow = { source: params['source']!, target: params['target']! };
    if (replicator === undefined) throw new ConnectError(503, 'The replicator is still starting up.');
    const herder = replicator.herderOf(flow);
    if (herder !== undefined) return herder;
    throw new ConnectError(404, `No replication flow found for source '${flow.source}' and target '${flow.target}'`);
  };
  const leaderPortOf = ({ source, target }: Flow) =>
    httpLeaderPort(http, `/${encodeURIComponent(source)}/${encodeURIComponent(target)}`);

  return {
    api: { routes: hasPeers ? workerRoutes(herderOf, http, '/:source/:target') : [] },
    async open() {
      const peers = hasPeers ? { peers: { url: advertisedUrl(file, context), leaderPortOf } } : {};
      replicator = await Replicator.start({ ...options, ...peers, metrics: context.metrics });
      replicator.failed.catch(context.fail);
    },
    reasonNotReady: () =>
      replicator === undefined ? 'the workers have not joined their groups yet' : replicator.reasonNotReady(),
    close: async () => replicator?.close(),
  };
}

/**
 * Returns the URL at which other processes reach this one, from `rest.advertised.*` and the listener.
 *
 * @throws ConfigError
 */
function advertisedUrl(file: Properties, context: ServiceContext): string {
  const own = context.address();
  const { 'rest.advertised.listener': scheme = own.scheme, 'rest.advertised.port': port = own.port } = file;
  const url = `${scheme.toLowerCase()}://${own.host.includes(':') ? `[${own.host}]` : own.host}:${port}/`;
  if (!URL.canParse(url)) throw new ConfigError('rest.advertised.port', url, 'rest.advertised.* must make a URL');
  return url;
}
