/**
 * The replication connection that streams from a slot. It sends status updates on its own timer, so the server does not
 * time it out while the task is blocked.
 */
import type { Timer } from '@skarab/base';
import { PermanentError, RetriableError } from '@skarab/connector';
import type { Connection } from '../connection/connection.ts';
import { CopyOut } from '../connection/copy-out.ts';
import { DatabaseError } from '../connection/database-error.ts';
import { quoteIdentifier, quoteLiteral } from '../connection/sql.ts';
import type { CaptureFilters } from '../core/capture-filters.ts';
import { formatLsn, type Lsn } from '../core/lsn.ts';
import { decodeMessage, encodeStatus, type Message, type Relation } from '../core/pgoutput.ts';
import type { SourceSettings } from '../core/settings.ts';
import type { SourceContext } from './connections.ts';

const UNDEFINED_OBJECT = '42704';
const MISSING_PUBLICATION =
  'The slot has changes from a time at which the publication did not exist, and creating it now does not help. ' +
  'Name an older one in publication.name, or create it, drop the slot, and set snapshot.mode=when_needed to read all tables again.';

/** The internal methods of `pg`'s connection that its type declarations omit. */
interface CopyWriter {
  sendCopyFromChunk(bytes: Buffer): void;
}

/** Returns the options of pgoutput for a server with this `server_version_num`. */
export const pluginOptions = (settings: SourceSettings, version: number): (readonly [string, string])[] => [
  ['proto_version', '1'],
  ['publication_names', quoteIdentifier(settings['publication.name'])],
  ...(version >= 140_000 ? [['messages', 'true'] as const] : []),
  ...(settings['slot.stream.params']?.includes('none') ? [['origin', 'none'] as const] : []),
];

export class ReplicationStream {
  readonly #connection: Connection;
  readonly #context: SourceContext;
  readonly #copy: CopyOut<Message>;
  readonly #statusIntervalMs: number;
  readonly #onChange: () => void;
  readonly #filters: CaptureFilters;
  readonly #relations = new Map<number, Relation>();
  #received: Lsn = 0n;
  #confirmed: Lsn = 0n;
  #timer: Timer | undefined;
  #silentMs = 0;
  #failure: Error | undefined;

  private constructor(
    connection: Connection,
    context: SourceContext,
    filters: CaptureFilters,
    sql: string,
    statusIntervalMs: number,
    onChange: () => void,
  ) {
    this.#connection = connection;
    this.#context = context;
    this.#filters = filters;
    this.#statusIntervalMs = statusIntervalMs;
    this.#onChange = onChange;
    this.#copy = new CopyOut(connection, sql, {
      decode: (bytes) => this.#decode(bytes),
      onChange: () => {
        if (this.#copy.hasEnded) this.#timer?.cancel();
        onChange();
      },
    });
  }

  /**
   * Streams the transactions that commit from `lsn` on. `onChange` is called when there are messages, and on a failure.
   *
   * @throws the errors of `Connection`.
   */
  static async start(
    connection: Connection,
    context: SourceContext,
    filters: CaptureFilters,
    lsn: Lsn,
    onChange: () => void,
  ): Promise<ReplicationStream> {
    const { settings } = context;
    const [server] = await connection.query(
      `select setting, current_setting('server_version_num') from pg_settings where name = 'wal_sender_timeout'`,
    );
    const [senderTimeoutMs, version] = server!.map(Number) as [number, number];

    const options = pluginOptions(settings, version).map(([name, value]) => `${name} ${quoteLiteral(value)}`);
    const sql = `START_REPLICATION SLOT ${quoteIdentifier(settings['slot.name'])} LOGICAL ${formatLsn(lsn)} (${options.join(', ')})`;

    // Send status updates well within `wal_sender_timeout`. Replying to the server's keepalives is not enough, because
    // they are not read while the socket is paused.
    const intervalMs = Math.min(
      settings['status.update.interval.ms'],
      senderTimeoutMs === 0 ? Infinity : senderTimeoutMs / 4,
    );
    const started = Promise.withResolvers<void>();
    connection.client.connection.once('replicationStart', started.resolve);

    const stream = new ReplicationStream(connection, context, filters, sql, intervalMs, () => {
      started.resolve();
      onChange();
    });
    await connection.withTimeout(started.promise);
    stream.check();
    stream.#tick();
    return stream;
  }

  /** Throws the error that ended the replication stream, if it has ended. */
  check(): void {
    if (this.#failure !== undefined) throw this.#failure;
    if (!this.#copy.hasEnded) return;
    const error = this.#copy.error ?? new RetriableError('PostgreSQL has ended the stream');
    const lacksPublication =
      error instanceof DatabaseError && error.code === UNDEFINED_OBJECT && error.message.includes('publication');
    throw lacksPublication ? new PermanentError(MISSING_PUBLICATION, { cause: error }) : error;
  }

  /** Removes and returns the replication messages that have arrived so far. */
  take(): Message[] {
    return this.#copy.take();
  }

  /**
   * Confirms an LSN to the slot, so the server may discard the WAL of transactions that committed before it. A lower
   * LSN than before is ignored.
   */
  confirm(lsn: Lsn): void {
    if (lsn <= this.#confirmed) return;
    this.#confirmed = lsn;
    this.#sendStatus(false);
  }

  /** Asks the server for a keepalive message, which reports how far it has read the WAL. */
  requestKeepalive(): void {
    this.#sendStatus(true);
  }

  /** Closes the connection immediately, and makes `check` throw this error. */
  fail(error: Error): void {
    this.#failure ??= error;
    this.#timer?.cancel();
    this.#connection.destroy();
    this.#onChange();
  }

  /** Closes the connection after the server has received the last status update. */
  async close(): Promise<void> {
    this.#timer?.cancel();
    this.#copy.discard();
    await this.#connection.close();
  }

  readonly #isNeeded = (relationId: number, index: number): boolean => {
    const relation = this.#relations.get(relationId)!;
    return this.#filters.usesColumn(relation, relation.columns[index]!.name);
  };

  #decode(bytes: Buffer): Message {
    const message = decodeMessage(bytes, this.#isNeeded);
    if (message.kind === 'relation') this.#relations.set(message.id, message);
    this.#silentMs = 0;
    if (message.kind === 'keepalive') {
      if (message.lsn > this.#received) this.#received = message.lsn;
      if (message.wantsReply) this.#sendStatus(false);
    }
    return message;
  }

  #tick(): void {
    const limitMs = this.#context.settings['database.query.timeout.ms'];
    const isReading = !this.#copy.isFull;
    if (limitMs > 0 && this.#silentMs > limitMs) {
      this.fail(new RetriableError(`PostgreSQL has sent nothing for ${limitMs} ms (database.query.timeout.ms)`));
      return;
    }
    this.#silentMs = isReading ? this.#silentMs + this.#statusIntervalMs : 0;
    this.#sendStatus(isReading);
    this.#timer = this.#context.clock.after(this.#statusIntervalMs, () => this.#tick());
  }

  #sendStatus(wantsReply: boolean): void {
    const status = encodeStatus(this.#received, this.#confirmed, this.#context.clock.nowMs(), wantsReply);
    (this.#connection.client.connection as unknown as CopyWriter).sendCopyFromChunk(status);
  }
}
