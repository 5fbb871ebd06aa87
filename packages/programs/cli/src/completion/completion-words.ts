/** Derives the words that shells can complete from the declarations of the commands. This file does no I/O. */
import type { Documented } from '@skarab/command-line';

export interface CompletedOption {
  /** The option's name without dashes. */
  readonly name: string;
  readonly short?: string;
  readonly help: string;
  /** Placeholder for the value; undefined for a flag. */
  readonly value?: string;
  /** Whether the value is a path. */
  readonly isFile: boolean;
}

export interface CompletedCommand {
  readonly name: string;
  readonly summary: string;
  readonly options: readonly CompletedOption[];
  /** The subcommands; empty for most commands. */
  readonly commands: readonly CompletedCommand[];
  /** If the command is one of Kafka's tools, the name of its script in bin/. The script takes the same options. */
  readonly script?: string;
}

const FILE = /^(?:FILES?|DIR|DIRECTORY|CONFIG)$/;

export function completionWords(
  command: Pick<Documented, 'name' | 'summary' | 'options' | 'commands'>,
): CompletedCommand {
  const options = Object.entries(command.options).map(([name, { short, value, help }]) => ({
    name,
    ...(short !== undefined && { short }),
    ...(value !== undefined && { value }),
    help,
    isFile: FILE.test(value ?? ''),
  }));
  return {
    name: command.name.replace(/^skarab /, ''),
    summary: command.summary,
    options,
    commands: (command.commands ?? []).map(completionWords),
  };
}
