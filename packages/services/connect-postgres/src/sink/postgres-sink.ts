/**
 * Defines the PostgreSQL sink twice: once with the settings of Debezium's JDBC sink, and once with those of
 * Confluent's.
 */
import {
  ConfigError,
  type ConnectorContext,
  defineSink,
  type PluginSettings,
  type Problem,
  RetriableError,
  type SettingsOf,
  type SinkConnector,
} from '@skarab/connector';
import { Connection } from '../connection/connection.ts';
import { parseJdbcUrl } from './core/jdbc-url.ts';
import type { SinkOptions } from './core/sink-options.ts';
import {
  type CommonSinkSettings,
  confluentOptions,
  confluentSinkSettings,
  debeziumOptions,
  debeziumSinkSettings,
} from './sink-settings.ts';

/** The class names and settings that differ between the Debezium and Confluent variants. */
interface Dialect<Table extends PluginSettings>
  extends Pick<SinkConnector<Table>, 'className' | 'aliases' | 'taskClass' | 'settings'> {
  readonly userSetting: keyof Table & string;
  readonly keyModeSetting: keyof Table & string;
  optionsOf(settings: SettingsOf<Table>): SinkOptions;
}

function definePostgresSink<Table extends PluginSettings>({
  userSetting,
  keyModeSetting,
  optionsOf,
  ...identity
}: Dialect<Table>): SinkConnector<Table> {
  return defineSink({
    ...identity,
    async validate(context) {
      const problems = findProblems(optionsOf(context.settings), keyModeSetting);
      if (problems.length > 0) return problems;
      // An unavailable database does not fail validation, because the tasks will retry.
      return await connect(context, userSetting).then(
        (connection) => connection.close().then(() => []),
        (error: Error) =>
          error instanceof RetriableError ? [] : [{ setting: 'connection.url', message: error.message }],
      );
    },
    async start(context) {
      const options = optionsOf(context.settings);
      const [problem] = findProblems(options, keyModeSetting);
      if (problem !== undefined) throw new ConfigError(problem.setting, null, '', problem.message);
      const { PostgresSinkTask } = await import('./sink-task.ts');
      return new PostgresSinkTask(context, options, () => connect(context, userSetting));
    },
  });
}

function findProblems({ insertMode, keyMode, deletes }: SinkOptions, setting: string): Problem[] {
  if (insertMode !== 'insert' && keyMode === 'none')
    return [{ setting, message: `insert.mode=${insertMode} needs a primary key.` }];
  if (deletes && keyMode !== 'record_key')
    return [{ setting, message: 'delete.enabled=true needs record_key, because a tombstone has only its key.' }];
  return [];
}

async function connect(context: ConnectorContext<PluginSettings>, userSetting: string): Promise<Connection> {
  const settings = context.settings as CommonSinkSettings;
  const { currentSchema, ...database } = parseJdbcUrl(settings['connection.url'])!;
  const user = (context.settings[userSetting] as string | null) ?? database.user ?? 'postgres';

  const options = {
    ...database,
    database: database.database || user,
    user,
    password: settings['connection.password'] ?? database.password,
    applicationName: `Skarab Connect: ${context.name}`,
    queryTimeoutMs: settings['query.timeout.ms'],
  };
  const connection = await Connection.open(options, context.clock, context.signal);

  try {
    if (currentSchema !== null) await connection.query("select set_config('search_path', $1, false)", [currentSchema]);
    return connection;
  } catch (error) {
    connection.destroy();
    throw error;
  }
}

export const debeziumSink = definePostgresSink({
  className: 'io.debezium.connector.jdbc.JdbcSinkConnector',
  aliases: ['PostgresSink'],
  taskClass: 'io.debezium.connector.jdbc.JdbcSinkConnectorTask',
  settings: debeziumSinkSettings,
  userSetting: 'connection.username',
  keyModeSetting: 'primary.key.mode',
  optionsOf: debeziumOptions,
});

export const confluentSink = definePostgresSink({
  className: 'io.confluent.connect.jdbc.JdbcSinkConnector',
  taskClass: 'io.confluent.connect.jdbc.sink.JdbcSinkTask',
  settings: confluentSinkSettings,
  userSetting: 'connection.user',
  keyModeSetting: 'pk.mode',
  optionsOf: confluentOptions,
});
