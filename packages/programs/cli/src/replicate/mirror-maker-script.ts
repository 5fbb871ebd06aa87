/**
 * `connect-mirror-maker.sh FILE [--clusters CLUSTER…]`: runs the replicator with Kafka's log format. The shell script
 * handles `-daemon`.
 */
import type { Program } from '@skarab/command-line';
import { skarab } from '../skarab.ts';
import { replicateCommand } from './replicate-command.ts';

export const mirrorMakerScript: Program = async (context) => {
  const at = context.args.indexOf('--clusters');
  const [file, ...others] = at < 0 ? context.args : context.args.slice(0, at);
  const clusters = at < 0 ? [] : context.args.slice(at + 1);
  if (file === undefined || file.startsWith('-') || others.length > 0 || (at >= 0 && clusters.length === 0)) {
    context.stdout.write(
      'USAGE: connect-mirror-maker.sh [-daemon] mm2.properties [--clusters CLUSTER [CLUSTER ...]]\n',
    );
    return 1;
  }

  const logFile = context.env['SKARAB_LOG_FILE'];
  const args = [
    'replicate',
    file,
    '--log-format=kafka',
    ...(clusters.length > 0 ? ['--clusters', clusters.join()] : []),
    ...(logFile ? ['--log-file', logFile] : []),
  ];
  return skarab([replicateCommand], '')({ ...context, args });
};
