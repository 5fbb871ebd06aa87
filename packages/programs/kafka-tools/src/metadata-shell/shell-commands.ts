/** The commands of the shell and their arguments. Source: org.apache.kafka.shell.command. */
import type { CommandLine, ToolCommand } from '../command-line.ts';

const commandLine = (commands: CommandLine['commands']): CommandLine => ({
  script: '',
  intro: 'Paths may contain *, ? and {a,b}.',
  options: {},
  commands,
});

const command = (help: string, words?: ToolCommand['words']): ToolCommand => ({
  help,
  options: {},
  ...(words && { words }),
});

const COMMANDS = {
  cat: command('Print files.', { name: 'targets', least: 1 }),
  find: command('Print the paths of all nodes in directories.', { name: 'paths' }),
  ls: command('List directories.', { name: 'targets' }),
  tree: command('Print directories with the contents of their files.', { name: 'targets', least: 1 }),
};

/** The commands that can be given on the command line, as in `skarab metadata-shell … COMMAND`. */
export const SINGLE_COMMANDS = commandLine(COMMANDS);

export const SHELL_COMMANDS = commandLine({
  cat: COMMANDS.cat,
  cd: command('Change the working directory.', { name: 'target', most: 1 }),
  exit: command('Leave the shell.'),
  find: COMMANDS.find,
  help: command('Show this help.'),
  history: command('Print the last lines.', { name: 'numEntriesToShow', most: 1, bits: 32 }),
  ls: COMMANDS.ls,
  man: command('Show the help of a command.', { name: 'cmd', least: 1, most: 1 }),
  pwd: command('Print the working directory.'),
  tree: COMMANDS.tree,
});
