/**
 * Keeps this controller registered in the metadata log, so that other nodes know its listeners and supported features.
 *
 * Source: kafka.server.ControllerRegistrationManager; KIP-919.
 */
import { backoffMs, type Clock, type Logger, type Random, randomUuid, type Timer } from '@skarab/base';
import { newControllerRegistrationRequest } from '@skarab/protocol';
import { isControllerRegistrationSupported } from '../core/feature/metadata-version.ts';
import type { VersionRange } from '../core/feature/version-range.ts';
import type { MetadataImage } from '../core/image/metadata-image.ts';
import { featureStructs } from '../core/registration/broker-registration.ts';
import { endpointOf, type RegisteredEndpoint } from '../core/registration/endpoint.ts';
import type { ControllerApi } from './controller-api.ts';

interface ControllerRegistrationOptions {
  readonly nodeId: number;
  readonly endpoints: readonly RegisteredEndpoint[];
  readonly supportedFeatures: ReadonlyMap<string, VersionRange>;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

const BACKOFF = { initialMs: 100, maxMs: 120_000 };

/** Registers this controller whenever the metadata image lacks a registration with this controller's incarnation ID. */
export class ControllerRegistrar {
  readonly #options: ControllerRegistrationOptions;
  readonly #incarnationId: string;
  #isRegistered = false;
  #isSupported = false;
  #isPending = false;
  /** The active controller, on this node or another one; undefined before `start` and after `stop`. */
  #controller: Pick<ControllerApi, 'registerController'> | undefined;
  #failures = 0;
  #retry: Timer | null = null;

  constructor(options: ControllerRegistrationOptions) {
    this.#options = options;
    this.#incarnationId = randomUuid(options.random.bytes);
  }

  /** Starts registering this controller. The registration requests are sent to `controller`, the active controller. */
  start(controller: Pick<ControllerApi, 'registerController'>): void {
    this.#controller = controller;
  }

  /** Checks the registration in the newest committed image. */
  onImage(image: MetadataImage): void {
    this.#isSupported = isControllerRegistrationSupported(image.features.metadataVersion ?? 0);
    const registered = image.cluster.controllers.get(this.#options.nodeId);
    this.#isRegistered = registered?.incarnationId === this.#incarnationId;
    this.#registerIfNeeded();
  }

  /** Stops further attempts. */
  stop(): void {
    this.#controller = undefined;
    this.#retry?.cancel();
  }

  #registerIfNeeded(): void {
    const controller = this.#controller;
    if (controller === undefined || this.#isRegistered || !this.#isSupported || this.#isPending) return;

    const { nodeId, endpoints, supportedFeatures, clock, logger } = this.#options;
    const request = newControllerRegistrationRequest({
      controllerId: nodeId,
      incarnationId: this.#incarnationId,
      zkMigrationReady: false,
      listeners: endpoints.map(endpointOf),
      features: featureStructs(supportedFeatures),
    });
    this.#isPending = true;
    this.#retry?.cancel();

    controller.registerController({ requestVersion: 0 }, request).then(
      () => {
        this.#isPending = false;
        this.#failures = 0;
      },
      (error: unknown) => {
        this.#isPending = false;
        const delayMs = backoffMs(BACKOFF, this.#failures++);
        logger.info({ error: String(error), delayMs }, 'cannot register this controller');
        this.#retry = clock.after(delayMs, () => this.#registerIfNeeded());
      },
    );
  }
}
