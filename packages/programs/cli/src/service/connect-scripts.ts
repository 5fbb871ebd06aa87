/**
 * `connect-distributed.sh FILE` and `connect-standalone.sh FILE [CONNECTOR…]`: run a worker with Kafka's log format.
 * The shell script handles `-daemon`.
 */
import type { Program } from '@skarab/command-line';
import { connectService } from '@skarab/connect/definition';
import { skarab } from '../skarab.ts';
import { serviceCommand } from './service-command.ts';

export function connectScript(name: string): Program {
  const isStandalone = name === 'connect-standalone';
  const operands = isStandalone
    ? 'connect-standalone.properties [connector.properties|connector.json]…'
    : 'connect-distributed.properties';

  return async (context) => {
    const [file, ...connectorFiles] = context.args;
    if (file === undefined || context.args.includes('--help')) {
      context.stdout.write(`USAGE: ${name}.sh [-daemon] ${operands}\n`);
      return 1;
    }
    const load = async () => {
      const { scriptCode } = await import('@skarab/connect');
      return { serviceCode: scriptCode(isStandalone) };
    };
    const logFile = context.env['SKARAB_LOG_FILE'];
    const args = ['connect', '--config', file, '--log-format', 'kafka', ...(logFile ? ['--log-file', logFile] : [])];
    if (isStandalone) args.push('--', ...connectorFiles);
    return skarab([serviceCommand({ ...connectService, load })], '')({ ...context, args });
  };
}
