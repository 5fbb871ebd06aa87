/** `skarab completion`: prints a script with which a shell completes commands and options. */
import { type Command, UsageError } from '@skarab/command-line';
import { KAFKA_TOOLS, scriptOf } from '@skarab/kafka-tools';
import { bashCompletion } from '../completion/bash.ts';
import { completionWords } from '../completion/completion-words.ts';
import { fishCompletion } from '../completion/fish.ts';
import { zshCompletion } from '../completion/zsh.ts';

const SHELLS = { bash: bashCompletion, zsh: zshCompletion, fish: fishCompletion } as const;

/** `loadCommands` resolves with the commands that the script completes. */
export function completionCommand(loadCommands: () => Promise<readonly Command[]>): Command {
  return {
    name: 'skarab completion',
    summary: 'print the completion script of a shell: bash, zsh or fish',
    usage: Object.keys(SHELLS).join('|'),
    description: ['With the script, the Tab key completes commands and options.'],
    options: {},
    examples: [
      'source <(skarab completion bash)    # in ~/.bashrc',
      'source <(skarab completion zsh)     # in ~/.zshrc, after compinit',
      'skarab completion fish | source     # in ~/.config/fish/config.fish',
    ],
    run: async ({ args: [shell = '', ...more], stdout }) => {
      if (more.length > 0 || !Object.hasOwn(SHELLS, shell))
        throw new UsageError(`expected a shell: ${Object.keys(SHELLS).join(', ')}`);
      const commands = (await loadCommands()).map(completionWords).map((command) => {
        const script = scriptOf(command.name);
        return Object.hasOwn(KAFKA_TOOLS, script) ? { ...command, script: `${script}.sh` } : command;
      });
      stdout.write(SHELLS[shell as keyof typeof SHELLS](commands));
      return 0;
    },
  };
}
