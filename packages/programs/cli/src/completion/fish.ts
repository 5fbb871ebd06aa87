/** Generates fish completion for `skarab` and for the Kafka tool scripts. This file does no I/O. */
import type { CompletedCommand, CompletedOption } from './completion-words.ts';

export function fishCompletion(commands: readonly CompletedCommand[]): string {
  const lines = commands.flatMap(({ name, summary, options, commands: subcommands }) => {
    const isChosen = `__fish_seen_subcommand_from ${name}`;
    const names = subcommands.map((command) => command.name).join(' ');
    const isOpen = names === '' ? isChosen : `${isChosen}; and not __fish_seen_subcommand_from ${names}`;
    return [
      completed('__fish_use_subcommand', `-a ${name} -d ${quoted(summary)}`),
      ...options.map((option) => completed(isOpen, optionWords(option))),
      ...subcommands.flatMap((command) => [
        completed(isOpen, `-a ${command.name} -d ${quoted(command.summary)}`),
        ...command.options.map((option) =>
          completed(`${isChosen}; and __fish_seen_subcommand_from ${command.name}`, optionWords(option)),
        ),
      ]),
    ];
  });

  const scripts = commands.filter(({ script }) => script !== undefined);
  return [
    "# Completes skarab and the scripts of Kafka's tools in fish. Printed by: skarab completion fish",
    'complete -c skarab -f',
    ...lines,
    ...scripts.map(({ script, name }) => `complete -c ${script} -w 'skarab ${name}'`),
    '',
  ].join('\n');
}

const quoted = (text: string): string => `'${text.replace(/['\\]/g, '\\$&')}'`;

const completed = (condition: string, words: string): string => `complete -c skarab -n '${condition}' ${words}`;

function optionWords({ name, short, value, isFile, help }: CompletedOption): string {
  const argument = value === undefined ? '' : isFile ? ' -r -F' : ' -x';
  return `-l ${name}${short === undefined ? '' : ` -s ${short}`}${argument} -d ${quoted(help)}`;
}
