/** After a restart, tasks run with the stored configuration until the leader has replaced it. The settings that forbid something must not wait for that. */
import { plugins } from '@skarab/connect-mirror';
import type { sourceSettings } from '@skarab/connect-mirror/flow';
import type { SettingsOf, SourceConnector } from '@skarab/connector';

type Table = typeof sourceSettings;

/** Returns the source connector, with tasks that take their regions and their gap policy from the file of this process. */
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
