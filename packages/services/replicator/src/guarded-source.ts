/**
 * Enforces restrictions such as `topics.confined` from the local properties file. After a restart, tasks run with their
 * stored configuration until the leader replaces it. A new restriction must not wait that long.
 */
import { plugins } from '@skarab/connect-mirror';
import type { sourceSettings } from '@skarab/connect-mirror/flow';
import type { SettingsOf, SourceConnector } from '@skarab/connector';

type Table = typeof sourceSettings;

/**
 * Returns MirrorSourceConnector with the region settings and `gap.policy` overridden by this process's properties file.
 */
export function guardedSource(file: SettingsOf<Table>): SourceConnector<Table> {
  const source = plugins.find(({ className }) =>
    className.endsWith('.MirrorSourceConnector'),
  ) as SourceConnector<Table>;
  const own = {
    'topics.confined': file['topics.confined'],
    'target.cluster.region': file['target.cluster.region'],
    'gap.policy': file['gap.policy'],
  };
  return { ...source, start: (context) => source.start({ ...context, settings: { ...context.settings, ...own } }) };
}
