/**
 * Calls a broker's APIs from its own process, without a connection. These requests bypass authorization, quotas, fault
 * injection and `Dispatcher.pause`.
 */
import { type Clock, type Logger, StateError } from '@skarab/base';
import type { PeerConnection } from '@skarab/network';
import type { Api } from '@skarab/protocol';
import { ANONYMOUS, allowAllAuthorizer } from '@skarab/security';
import { RequestContext } from './request-context.ts';
import type { ServedApis } from './served-apis.ts';

const CLIENT_ID = 'local';

export class LocalClient {
  readonly #apis: ServedApis;
  readonly #connection: PeerConnection;
  readonly #clock: Clock;
  readonly #logger: Logger;
  #requests = 0;

  /** Broker addresses in responses are those of the listener `listenerName`. */
  constructor(apis: ServedApis, listenerName: string, clock: Clock, logger: Logger) {
    this.#apis = apis;
    this.#connection = localConnection(listenerName);
    this.#clock = clock;
    this.#logger = logger;
  }

  /**
   * Handles a request in the latest version of its API. Resolves with null if it has no response.
   *
   * @throws ApiError if the request fails as a whole.
   * @throws StateError if the API is not served.
   */
  async call<Request extends object, Response extends object>(
    api: Api<Request, Response>,
    request: NoInfer<Request>,
  ): Promise<Response | null> {
    const served = this.#apis.get(api.key);
    if (served === undefined) throw new StateError(`the API ${api.name} is not served`);
    const header = {
      apiKey: api.key,
      apiVersion: served.maxVersion,
      correlationId: this.#requests++,
      clientId: CLIENT_ID,
      frameBytes: 0,
      isLocal: true,
    };
    const context = new RequestContext(this.#connection, header, allowAllAuthorizer, this.#clock, this.#logger);
    return (await served.handler.handle(context, request)) as Response | null;
  }
}

function localConnection(listenerName: string): PeerConnection {
  return {
    id: CLIENT_ID,
    listenerName,
    remoteAddress: '127.0.0.1',
    remotePort: 0,
    principal: ANONYMOUS,
    sasl: undefined,
    tls: undefined,
    clientSoftware: { name: 'unknown', version: 'unknown' },
    isClosed: false,
    mute: () => {},
    close: () => {},
    closeWhenIdle: () => {},
  };
}
