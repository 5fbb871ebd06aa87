/** The PostgreSQL change data capture (CDC) source connector. Its implementation is loaded on first use. */
import { defineSource, PermanentError, stringifyJson } from '@skarab/connector';
import { readOffset } from '../core/offset.ts';
import { sourceSettings } from '../core/settings.ts';

export const postgresSource = defineSource({
  className: 'io.debezium.connector.postgresql.PostgresConnector',
  taskClass: 'io.debezium.connector.postgresql.PostgresConnectorTask',
  aliases: ['PostgresSource'],
  settings: sourceSettings,
  isExactlyOnce: () => true,
  definesTransactions: () => true,
  validate: async (context) => (await import('./validation.ts')).validateSource(context),
  start: async (context) => (await import('./start.ts')).startTask(context),

  async *tasks(context) {
    const guard = (await import('./slot-guard.ts')).guardSlot(context);
    yield [context.properties];
    await guard;
  },

  alterOffsets({ settings }, changes) {
    const partition = stringifyJson({ server: settings['topic.prefix'] });
    for (const { sourcePartition, sourceOffset } of changes) {
      if (sourceOffset === null) continue;
      if (stringifyJson(sourcePartition) !== partition)
        throw new PermanentError(`The only partition of this connector is ${partition}`);
      readOffset(sourceOffset);
    }
    return true;
  },
});
