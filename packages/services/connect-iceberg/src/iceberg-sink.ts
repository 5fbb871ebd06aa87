/** The Iceberg sink connector. Everything but its settings is loaded on first use. */
import { defineSink, type SinkConnector } from '@skarab/connector';
import type { OpenStore } from './files/storage.ts';
import { icebergSettings } from './iceberg-settings.ts';

/** Defines the connector. A test passes `openStore` to replace S3. */
export function icebergSink(openStore?: OpenStore): SinkConnector<typeof icebergSettings> {
  const load = () => import('./operations.ts');
  return defineSink({
    className: 'org.apache.iceberg.connect.IcebergSinkConnector',
    taskClass: 'org.apache.iceberg.connect.IcebergSinkTask',
    settings: icebergSettings,
    needsThread: true,
    consumerDefaults: { 'isolation.level': 'read_committed' },
    validate: async (context) => (await load()).validate(context, openStore),
    alterOffsets: async (context, changes) => (await load()).alterOffsets(context, changes, openStore),
    start: async (context) => (await load()).startTask(context, openStore),
  });
}
