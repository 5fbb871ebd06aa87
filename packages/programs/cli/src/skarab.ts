/**
 * `skarab COMMAND`: finds the command, prints help, and reports failures in one sentence.
 */

import { nearest } from '@skarab/base';
import { type Command, errorText, type Program, renderHelp, renderTable, UsageError } from '@skarab/command-line';

const shortName = (command: Command): string => command.name.replace(/^skarab /, '');

export function skarab(commands: readonly Command[], version: string): Program {
  return async (context) => {
    const [name, ...args] = context.args;
    if (name === undefined || name === 'help' || name === '--help' || name === '-h') {
      const wanted = commands.find((command) => shortName(command) === args[0]);
      context.stdout.write(wanted === undefined ? overview(commands) : renderHelp(wanted));
      return 0;
    }

    if (name === '--version' || name === 'version') {
      context.stdout.write(`${version}\n`);
      return 0;
    }

    const command = commands.find((candidate) => shortName(candidate) === name);
    if (command === undefined) {
      const names = commands.map(shortName);
      // Also suggest a command by one word of its name, such as `metadata-quorum` for `quorum`.
      const near = names.find((candidate) => candidate.split('-').includes(name)) ?? nearest(name, names);
      const hint = near === undefined ? 'see: skarab --help' : `did you mean: skarab ${near}?`;
      context.stderr.write(`skarab: unknown command '${name}'; ${hint}\n`);
      return 2;
    }

    const end = args.indexOf('--');
    const own = end < 0 ? args : args.slice(0, end);
    if (own.includes('--help') || own.includes('-h')) {
      context.stdout.write(renderHelp(command));
      return 0;
    }

    try {
      return await command.run({ ...context, args });
    } catch (error) {
      context.stderr.write(`${command.name}: ${errorText(error)}\n`);
      if (!(error instanceof UsageError)) return 1;
      context.stderr.write(`see: ${command.name} --help\n`);
      return 2;
    }
  };
}

function overview(commands: readonly Command[]): string {
  const rows = commands.map((command): [string, string] => [shortName(command), command.summary]);
  return [
    'skarab — Apache Kafka without a JVM',
    '',
    'Usage: skarab COMMAND [options]',
    '',
    'Commands:',
    ...renderTable(rows),
    '',
    'See skarab COMMAND --help for details. To get started: skarab dev',
    '',
  ].join('\n');
}
