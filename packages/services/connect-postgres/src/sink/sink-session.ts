/** One connection of a sink task, with its tables and its transactions. */
import { messageOf } from '@skarab/base';
import { PermanentError, type PluginSettings, type SinkTaskContext } from '@skarab/connector';
import type { Connection } from '../connection/connection.ts';
import { DatabaseError } from '../connection/database-error.ts';
import type { SinkOptions } from './core/sink-options.ts';
import { INCOMPLETE } from './core/statements.ts';
import { CREATE_OFFSETS_TABLE, OffsetTable } from './offset-table.ts';
import { connectSink } from './sink-connection.ts';
import type { CommonSinkSettings } from './sink-settings.ts';
import { Tables } from './tables.ts';

/** The SQLSTATEs for a missing privilege, and for a search path without a schema. */
const MAY_NOT_CREATE = /^(42501|3F000)$/;

export class SinkSession {
  readonly connection: Connection;
  readonly tables: Tables;
  /** Undefined if the sink is not exactly-once. */
  readonly offsets: OffsetTable | undefined;

  private constructor(connection: Connection, tables: Tables, offsets: OffsetTable | undefined) {
    this.connection = connection;
    this.tables = tables;
    this.offsets = offsets;
  }

  /**
   * Connects, and prepares the table of offsets as `mode` says.
   *
   * @throws PermanentError if that table is required, and the user may not use it.
   * @throws the errors of `Connection`.
   */
  static async open(
    context: SinkTaskContext<PluginSettings>,
    options: SinkOptions,
    mode: CommonSinkSettings['exactly.once'],
    clusterId: string,
  ): Promise<SinkSession> {
    const connection = await connectSink(context);
    let offsets = mode === 'disabled' ? undefined : new OffsetTable(connection, context.name, clusterId);
    try {
      await offsets?.prepare();
    } catch (error) {
      const isForbidden = error instanceof DatabaseError && MAY_NOT_CREATE.test(error.code ?? '');
      const problem = `The sink cannot be exactly-once: ${messageOf(error)}. Grant its user SELECT, INSERT and UPDATE on this table: ${CREATE_OFFSETS_TABLE}`;
      if (!isForbidden || mode === 'required') {
        connection.destroy();
        throw isForbidden ? new PermanentError(problem) : error;
      }
      context.logger.warn({}, problem);
      offsets = undefined;
    }
    return new SinkSession(connection, new Tables(connection, options, context.logger), offsets);
  }

  /**
   * Runs statements in one transaction. Returns the table into which it has inserted an incomplete row, if any.
   *
   * The COMMIT is sent only after the statements have succeeded. In one message with them, the server would also commit
   * a batch that the task has long given up, such as one that has waited for a lock.
   */
  async transact(statements: readonly string[]): Promise<string | undefined> {
    try {
      const [row] = await this.connection.query(
        `begin;${statements.join(';')};select current_setting('${INCOMPLETE}', true)`,
      );
      await this.connection.query('commit');
      return row![0] || undefined;
    } catch (error) {
      await this.connection.query('rollback').catch(() => {});
      throw error;
    }
  }
}
