/** Generates bash completion for `skarab` and for the Kafka tool scripts. This file does no I/O. */
import type { CompletedCommand, CompletedOption } from './completion-words.ts';

export function bashCompletion(commands: readonly CompletedCommand[]): string {
  const names = commands.map(({ name }) => name).join(' ');
  const scripts = commands.filter(({ script }) => script !== undefined);

  return `# Completes skarab and the scripts of Kafka's tools in bash. Printed by: skarab completion bash
_skarab() {
  local current=\${COMP_WORDS[COMP_CWORD]} previous=\${COMP_WORDS[COMP_CWORD-1]} command=\${COMP_WORDS[1]} first=2
  local words='' files='' word
  if [[ \${COMP_WORDS[0]} == *.sh ]]; then
    first=1
    case \${COMP_WORDS[0]##*/} in
${scripts.map(({ script, name }) => `      ${script}) command=${name} ;;`).join('\n')}
    esac
  elif ((COMP_CWORD == 1)); then
    COMPREPLY=($(compgen -W '${names} help' -- "$current"))
    return
  fi
  case $command in
${commands.map(commandCase).join('\n')}
  esac
  if [[ " $files " == *" $previous "* ]]; then
    COMPREPLY=($(compgen -f -- "$current"))
  else
    COMPREPLY=($(compgen -W "$words" -- "$current"))
  fi
}
complete -o filenames -F _skarab skarab ${scripts.map(({ script }) => script).join(' ')}
`;
}

function commandCase({ name, options, commands }: CompletedCommand): string {
  const lines = [`    ${name})`, `      ${assignments(options, commands)}`];
  if (commands.length > 0) {
    lines.push(
      `      for word in "\${COMP_WORDS[@]:first:COMP_CWORD-first}"; do`,
      '        case $word in',
      ...commands.map((command) => `          ${command.name}) ${assignments(command.options, [])} ;;`),
      '        esac',
      '      done',
    );
  }
  return [...lines, '      ;;'].join('\n');
}

function assignments(options: readonly CompletedOption[], commands: readonly CompletedCommand[]): string {
  const flags = (list: readonly CompletedOption[]): string[] => list.map(({ name }) => `--${name}`);
  const files = options.filter(({ isFile }) => isFile);
  const words = [...commands.map(({ name }) => name), ...flags(options)].join(' ');
  return `words='${words}' files='${flags(files).join(' ')}'`;
}
