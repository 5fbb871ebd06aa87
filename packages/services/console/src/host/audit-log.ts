/** Records who has logged in, and who has read or changed what. */
import { appendFile } from 'node:fs/promises';
import { ConfigError } from '@skarab/base';
import { checkOwnership } from '@skarab/base/private-directory';
import type { ServiceContext } from '@skarab/service';
import { Refusal } from './failure.ts';

export interface Change {
  readonly user: string;
  readonly address: string;
  /** Undefined for a login or a logout. */
  readonly cluster?: string;
  readonly action: string;
  /** The names in the path of the request. */
  readonly target: Readonly<Record<string, string>>;
  /** What the request asks for, without secrets and without the content of records. A function is called for each entry. */
  readonly details?: unknown;
}

export class AuditLog {
  readonly #file: string | undefined;
  readonly #context: Pick<ServiceContext, 'clock' | 'logger'>;

  constructor(file: string | undefined, context: Pick<ServiceContext, 'clock' | 'logger'>) {
    this.#file = file;
    this.#context = context;
  }

  /** Errors: ConfigError if the file cannot be written. */
  async open(): Promise<void> {
    await this.#append('').catch(({ message }: Error) => {
      throw new ConfigError('audit.log.file', this.#file!, `cannot be written: ${message}`);
    });
  }

  /** Records an action that changes nothing. If the file cannot be written, the entry goes to the console's log. Never rejects. */
  note(action: Change, outcome: 'succeeded' | 'failed' = 'succeeded'): Promise<void> {
    return this.#write(action, outcome).catch(() => {});
  }

  /** Makes a change only after its attempt is on record, and then records its outcome. Errors: those of `make`; Refusal 503. */
  async around<Result>(change: Change, make: () => Promise<Result>): Promise<Result> {
    await this.#write(change, 'attempted').catch(() => {
      throw new Refusal(
        503,
        'The audit log cannot be written, so nothing was changed.',
        'Check audit.log.file and its disk.',
      );
    });
    const note = (outcome: string, error?: string) => this.#write(change, outcome, error).catch(() => {});
    try {
      const result = await make();
      await note('succeeded');
      return result;
    } catch (error) {
      await note('failed', (error as { code?: string }).code ?? 'UNEXPECTED');
      throw error;
    }
  }

  async #write(change: Change, outcome: string, error?: string): Promise<void> {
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

  /** The file is opened each time, so that it can be rotated. */
  async #append(text: string): Promise<void> {
    if (this.#file === undefined) return;
    checkOwnership(this.#file);
    await appendFile(this.#file, text, { mode: 0o600, flush: true });
  }
}
