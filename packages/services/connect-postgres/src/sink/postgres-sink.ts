/**
 * Defines the PostgreSQL sink twice: once with the settings of Debezium's JDBC sink, and once with those of
 * Confluent's.
 */
import {
  ConfigError,
  defineSink,
  type PluginSettings,
  type Problem,
  RetriableError,
  type SettingsOf,
  type SinkConnector,
} from '@skarab/connector';
import type { SinkOptions } from './core/sink-options.ts';
import { forgetPositions } from './offset-table.ts';
import { connectSink } from './sink-connection.ts';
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
  readonly keyModeSetting: keyof Table & string;
  optionsOf(settings: SettingsOf<Table>): SinkOptions;
}

function definePostgresSink<Table extends PluginSettings>({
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
      return await connectSink(context).then(
        (connection) => connection.close().then(() => []),
        (error: Error) =>
          error instanceof RetriableError ? [] : [{ setting: 'connection.url', message: error.message }],
      );
    },
    async alterOffsets(context, changes) {
      if ((context.settings as CommonSinkSettings)['exactly.once'] === 'disabled') return true;
      await using connection = await connectSink(context);
      // A reset lists only the partitions for which the group has offsets. A recreated topic has none.
      await forgetPositions(connection, context.name, changes.every(({ offset }) => offset === null) ? 'all' : changes);
      return true;
    },
    async start(context) {
      const options = optionsOf(context.settings);
      const [problem] = findProblems(options, keyModeSetting);
      if (problem !== undefined) throw new ConfigError(problem.setting, null, '', problem.message);
      const { PostgresSinkTask } = await import('./sink-task.ts');
      return await PostgresSinkTask.start(context, options);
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

export const debeziumSink = definePostgresSink({
  className: 'io.debezium.connector.jdbc.JdbcSinkConnector',
  aliases: ['PostgresSink'],
  taskClass: 'io.debezium.connector.jdbc.JdbcSinkConnectorTask',
  settings: debeziumSinkSettings,
  keyModeSetting: 'primary.key.mode',
  optionsOf: debeziumOptions,
});

export const confluentSink = definePostgresSink({
  className: 'io.confluent.connect.jdbc.JdbcSinkConnector',
  taskClass: 'io.confluent.connect.jdbc.sink.JdbcSinkTask',
  settings: confluentSinkSettings,
  keyModeSetting: 'pk.mode',
  optionsOf: confluentOptions,
});
