/**
 * Creates or updates a flow's three connectors from the properties file, whenever this worker becomes the
 * leader. Source: MirrorHerder.
 */
import { isDeepStrictEqual } from 'node:util';
import { type Clock, type Logger, messageOf, sleep } from '@skarab/base';
import { ConnectError, type Herder } from '@skarab/connect';
import { plugins } from '@skarab/connect-mirror';
import type { Properties } from '@skarab/connector';

const RETRY_MS = 1000;
const INVALID = 400;

export interface FlowContext {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly signal: AbortSignal;
  /** Called if the source connector's configuration is invalid. */
  readonly fail: (error: Error) => void;
}

export class FlowConnectors {
  readonly #properties: Properties;
  readonly #context: FlowContext;
  #wasLeader = false;
  #configuring: Promise<void> = Promise.resolve();

  constructor(properties: Properties, context: FlowContext) {
    this.#properties = properties;
    this.#context = context;
  }

  /** Resolves when the connectors are configured, or when this worker is not the leader. Never rejects. */
  get configured(): Promise<void> {
    return this.#configuring;
  }

  readonly onRebalanced = (herder: Herder): void => {
    if (herder.isLeader && !this.#wasLeader) this.#configuring = this.#configuring.then(() => this.#configure(herder));
    this.#wasLeader = herder.isLeader;
  };

  async #configure(herder: Herder): Promise<void> {
    const { clock, logger, signal, fail } = this.#context;

    for (const { className } of plugins)
      while (herder.isLeader && !signal.aborted) {
        const name = className.slice(className.lastIndexOf('.') + 1);
        const config = { ...this.#properties, name, 'connector.class': className };

        try {
          const stored = herder.connectors().includes(name) ? herder.info(name).config : undefined;
          if (!isDeepStrictEqual({ ...stored }, config)) await herder.put(name, config);
          break;
        } catch (error) {
          if (signal.aborted) return;
          logger.error({ connector: name, error: messageOf(error) }, 'cannot configure the connector');
          const isInvalid = error instanceof ConnectError && error.status === INVALID;
          // Only an invalid source connector is fatal. As on the JVM, replication runs even without heartbeats or
          // checkpoints.
          if (isInvalid && name === 'MirrorSourceConnector') fail(error);
          if (isInvalid) break;
          await sleep(clock, RETRY_MS, signal);
        }
      }
  }
}
