/** The audit log: records logins, and who has read or changed what. */
import { appendFile } from 'node:fs/promises';
import { ConfigError } from '@skarab/base';
import { checkOwnership } from '@skarab/base/private-directory';
import { HttpError } from '@skarab/http';
import type { ServiceContext } from '@skarab/service';
import { ConsoleError, toConsoleError } from './console-error.ts';

export interface AuditEvent {
  readonly user: string;
  readonly address: string;
  /** The cluster name; undefined for a login or a logout. */
  readonly cluster?: string;
  readonly action: string;
  /** The path parameters of the request, such as the topic name. */
  readonly target: Readonly<Record<string, string>>;
  /**
   * What the request asks for, without secrets or record contents. If it is a function, it is called for each entry
   * that is written.
   */
  readonly details?: unknown;
}

/** Only the code of an error is logged, because its message could quote a record or a secret. */
const codeOf = (error: unknown): string =>
  error instanceof HttpError ? `HTTP ${error.status}` : ((error as { code?: string }).code ?? 'UNEXPECTED');

/** After a timeout or a lost connection, Kafka or a service may have made the change, or may still make it. */
function isInDoubt(error: unknown): boolean {
  const known = toConsoleError(error);
  return known instanceof HttpError && known.status >= 500;
}

export class AuditLog {
  readonly #file: string | undefined;
  readonly #context: Pick<ServiceContext, 'clock' | 'logger'>;

  constructor(file: string | undefined, context: Pick<ServiceContext, 'clock' | 'logger'>) {
    this.#file = file;
    this.#context = context;
  }

  /**
   * Checks that the audit file can be written.
   *
   * @throws ConfigError
   */
  async open(): Promise<void> {
    await this.#append('').catch(({ message }: Error) => {
      throw new ConfigError('audit.log.file', this.#file!, `cannot be written: ${message}`);
    });
  }

  /**
   * Records an action that changes nothing. If the file cannot be written, the entry goes to the console's log instead.
   * It never rejects.
   */
  note(action: AuditEvent, outcome: 'succeeded' | 'failed' = 'succeeded'): Promise<void> {
    return this.#write(action, outcome).catch(() => {});
  }

  /** Like `note`, for an action that has thrown `error`. */
  noteFailure(action: AuditEvent, error: unknown): Promise<void> {
    return this.#write(action, 'failed', codeOf(error)).catch(() => {});
  }

  /**
   * Runs the change `make`, and writes two audit entries: the attempt before the change, and the result after it.
   *
   * @throws the errors of `make`.
   * @throws ConsoleError 503 if the attempt cannot be recorded.
   */
  async around<Result>(change: AuditEvent, make: () => Promise<Result>): Promise<Result> {
    await this.#write(change, 'attempted').catch(() => {
      throw new ConsoleError(
        503,
        'The audit log cannot be written, so nothing was changed.',
        'Check audit.log.file and its disk.',
      );
    });
    try {
      const result = await make();
      await this.note(change);
      return result;
    } catch (error) {
      await this.#write(change, isInDoubt(error) ? 'unknown' : 'failed', codeOf(error)).catch(() => {});
      throw error;
    }
  }

  async #write(change: AuditEvent, outcome: string, error?: string): Promise<void> {
    const { clock, logger } = this.#context;
    const details: unknown = typeof change.details === 'function' ? change.details() : change.details;
    const entry = { ...change, details, outcome, error };
    if (this.#file === undefined) return logger.info(entry, 'Audit');
    const line = `${JSON.stringify({ time: new Date(clock.nowMs()).toISOString(), ...entry })}\n`;
    await this.#append(line).catch((cause: Error) => {
      logger.error({ ...entry, cause: cause.message }, 'Cannot write the audit log');
      throw cause;
    });
  }

  /** Opens the file for each entry, so that log rotation works. */
  async #append(text: string): Promise<void> {
    if (this.#file === undefined) return;
    checkOwnership(this.#file);
    await appendFile(this.#file, text, { mode: 0o600, flush: true });
  }
}
