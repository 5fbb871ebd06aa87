/**
 * The parsed content of a file that operators edit while the process runs. Changes apply within a second.
 */
import { readFileSync } from 'node:fs';
import { type Clock, ConfigError, type Logger, messageOf } from '@skarab/base';
import { stateOfFile } from '../tls/store-files.ts';

interface ReloadedFileOptions<Content> {
  /** The configuration that names the file. */
  readonly option: string;
  readonly path: string;
  /** @throws ConfigError */
  readonly parse: (text: string) => Content;
  readonly clock: Clock;
  readonly logger: Logger;
}

const CHECK_INTERVAL_MS = 1_000;

export class ReloadedFile<Content> {
  readonly #options: ReloadedFileOptions<Content>;
  #content: Content;
  #state: string;
  #checkedMs: number;

  /** @throws ConfigError */
  constructor(options: ReloadedFileOptions<Content>) {
    this.#options = options;
    this.#state = stateOfFile(options.path);
    this.#checkedMs = options.clock.monotonicMs();
    this.#content = this.#read();
  }

  /** The last content that could be parsed. */
  get current(): Content {
    const { clock, path, logger } = this.#options;
    const nowMs = clock.monotonicMs();
    if (nowMs - this.#checkedMs < CHECK_INTERVAL_MS) return this.#content;
    this.#checkedMs = nowMs;
    const state = stateOfFile(path);
    if (state === this.#state) return this.#content;
    this.#state = state;
    try {
      this.#content = this.#read();
      logger.info({ path }, 'read the changed file');
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      logger.error({ path, error: error.message }, 'cannot use the changed file; its previous content remains in use');
    }
    return this.#content;
  }

  #read(): Content {
    const { option, path, parse } = this.#options;
    let text: string;
    try {
      text = readFileSync(path, 'utf8');
    } catch (error) {
      throw new ConfigError(option, path, `the file cannot be read: ${messageOf(error)}`);
    }
    return parse(text);
  }
}
