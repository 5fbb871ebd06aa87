/**
 * Loads the keys, certificates and trusted CAs of an HTTPS port from Kafka's `ssl.*` configurations. When the files
 * change, new connections use the new contents.
 */
import type { SecureContext, TlsOptions } from 'node:tls';
import { type Clock, ConfigError, type Logger, type Timer } from '@skarab/base';
import {
  type ClientAuth,
  clientTlsContext,
  nodeTlsOptions,
  type SslConfigs,
  StoreFiles,
  serverTlsOptions,
  stateOfFile,
} from '@skarab/security';

interface CertificateOptions {
  readonly configs: SslConfigs;
  /** Whether clients may or must present a certificate. */
  readonly clientAuth: ClientAuth;
  readonly clock: Clock;
  readonly logger: Logger;
}

const FILE_CHECK_INTERVAL_MS = 1_000;

export class ServerCertificates {
  readonly #options: CertificateOptions;
  readonly #files = new StoreFiles();
  #tls: TlsOptions;
  #clientContext: SecureContext | undefined;
  /** The state of the files when they were last loaded. */
  #loadedFiles: string;
  /**
   * The state of the files at the last check. Changed files are loaded only once two consecutive checks see the same
   * state, because a writer may update them in several steps.
   */
  #changedFiles = '';
  #onReplaced: (options: TlsOptions) => void = () => {};
  #timer: Timer | undefined;

  /** @throws ConfigError */
  constructor(options: CertificateOptions) {
    this.#options = options;
    this.#loadedFiles = this.#stateOfFiles();
    this.#tls = this.#load();
  }

  get options(): TlsOptions {
    return this.#tls;
  }

  /**
   * The TLS options for connections to other nodes of the same service, which trust the same CAs and may require a
   * client certificate.
   */
  get clientOptions(): { readonly secureContext: SecureContext; readonly checkServerIdentity?: () => undefined } {
    const { configs } = this.#options;
    this.#clientContext ??= clientTlsContext(configs, this.#files.read, false);
    const isHostVerified = configs.get('ssl.endpoint.identification.algorithm') !== '';
    return { secureContext: this.#clientContext, ...(!isHostVerified && { checkServerIdentity: () => undefined }) };
  }

  /** Calls `onReplaced` with new TLS options whenever the key or certificate files have changed. */
  watch(onReplaced: (options: TlsOptions) => void): void {
    this.#onReplaced = onReplaced;
    this.#checkLater();
  }

  /** Reads the files again. If they cannot be used, that is logged, and the previous certificates remain in use. */
  reload(): void {
    const { logger } = this.#options;
    this.#loadedFiles = this.#stateOfFiles();
    try {
      this.#tls = this.#load();
      this.#clientContext = undefined;
      this.#onReplaced(this.#tls);
      logger.info({}, 'new connections use the certificates that were just read');
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      logger.error({ error: error.message }, 'cannot use the new certificates; the previous ones remain in use');
    }
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #load(): TlsOptions {
    return nodeTlsOptions(serverTlsOptions(this.#options.configs, this.#options.clientAuth, this.#files.read).options);
  }

  #checkLater(): void {
    this.#timer = this.#options.clock.after(FILE_CHECK_INTERVAL_MS, () => {
      const files = this.#stateOfFiles();
      if (files !== this.#loadedFiles && files === this.#changedFiles) this.reload();
      this.#changedFiles = files;
      this.#checkLater();
    });
  }

  #stateOfFiles(): string {
    const { configs } = this.#options;
    const paths = [configs.get('ssl.keystore.location'), configs.get('ssl.truststore.location')];
    return paths.map((path) => (path === null ? '' : stateOfFile(path))).join();
  }
}
