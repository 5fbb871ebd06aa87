/**
 * The listeners of the controller role, which serve admin clients and other nodes.
 *
 * Source: kafka.server.ControllerApis.
 */
import {
  type AclsImage,
  type BrokerIdAndEpoch,
  type ControllerApi,
  EMPTY_IMAGE,
  type MetadataImage,
  type MetadataNode,
  type RegisteredEndpoint,
} from '@skarab/metadata';
import { openFramePool } from '@skarab/network';
import { nodeAuthorizer } from '../config/node-authorizer.ts';
import { BrokerConnections } from '../controller/broker-connections.ts';
import { Dispatcher } from '../dispatch/dispatcher.ts';
import { ServedApis } from '../dispatch/served-apis.ts';
import { ClientQuotas } from '../quota/client-quotas.ts';
import { quotaWindowsOf } from '../quota/quota-windows.ts';
import { controllerHandlers } from './controller-handlers.ts';
import type { NodeEnvironment } from './node-environment.ts';
import { NodeListeners } from './node-listeners.ts';

const FRAME_POOL_BYTES = 1 << 20;
const DRAIN_MS = 200;

export class ControllerServer {
  readonly #options: NodeEnvironment;
  readonly #framePool = openFramePool(FRAME_POOL_BYTES);
  readonly #listeners: NodeListeners;
  /** `open` sets `#image` and `#dispatcher`. No connection is served before `open` is called. */
  #image: () => MetadataImage = () => EMPTY_IMAGE;
  #dispatcher: Dispatcher | undefined;

  /** @throws ConfigError for listeners that are not supported. */
  constructor(options: NodeEnvironment) {
    const { config, logins, tls, metrics, clock, random, logger } = options;
    this.#options = options;

    this.#listeners = new NodeListeners({
      endpoints: () => config.current.listeners.controller,
      advertised: config.current.listeners.advertisedController,
      config: () => config.current,
      image: () => this.#image(),
      logins,
      handler: {
        overlaps: () => false,
        handle: (connection, frame, respond) => this.#dispatcher?.handle(connection, frame, respond),
        rejectionResponse: (connection, frame, errorCode) =>
          this.#dispatcher?.rejectionResponse(connection, frame, errorCode) ?? null,
        onClosed: (connection) => this.#dispatcher?.onClosed(connection),
      },
      framePool: this.#framePool,
      tls,
      metrics,
      clock,
      random,
      logger: logger.child({ component: 'network' }),
      ...(options.listen !== undefined && { listen: options.listen }),
    });
  }

  /** Returns the advertised listeners, which other nodes and clients connect to. */
  advertised(): RegisteredEndpoint[] {
    return this.#listeners.advertised();
  }

  /**
   * Binds the ports. Call this before `advertised`.
   *
   * @throws TransportError LISTEN if a port cannot be bound.
   */
  bind(): Promise<void> {
    return this.#listeners.bind();
  }

  /**
   * Starts serving requests. `onBrokerLost` is called when the connection on which a broker sends its heartbeats is
   * closed.
   */
  open(metadata: MetadataNode, controller: ControllerApi, onBrokerLost: (broker: BrokerIdAndEpoch) => void): void {
    const { config, metrics, clock, logger } = this.#options;
    const authorizer = nodeAuthorizer({
      config: config.current,
      acls: () => aclsOf(metadata.image),
      metrics,
      clock,
      logger,
    });
    const brokerConnections = new BrokerConnections(onBrokerLost);
    const apis = new ServedApis(config.current.get('unstable.api.versions.enable'));
    apis.register(controllerHandlers({ ...this.#options, metadata, controller, brokerConnections, apis, authorizer }));

    const dispatcher = new Dispatcher({
      apis,
      authorizer,
      framePool: this.#framePool,
      quotas: new ClientQuotas({
        image: () => metadata.image.clientQuotas,
        windows: quotaWindowsOf(config.current),
        clock,
      }),
      clock,
      logger,
      metrics,
    });

    dispatcher.onConnectionClosed((connection) => brokerConnections.onClosed(connection));
    this.#image = () => metadata.image;
    this.#dispatcher = dispatcher;
    this.#listeners.open();
  }

  stop(): Promise<void> {
    return this.#listeners.stop(DRAIN_MS);
  }
}

/**
 * Returns the ACLs, or undefined if the metadata is not loaded yet. That case occurs because the controller's listeners
 * open before the metadata is loaded.
 */
function aclsOf({ provenance, acls }: MetadataImage): AclsImage | undefined {
  return provenance.lastContainedOffset < 0 ? undefined : acls;
}
