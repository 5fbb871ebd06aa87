/** Generates zsh completion for `skarab` and for the Kafka tool scripts. This file does no I/O. */
import type { CompletedCommand, CompletedOption } from './completion-words.ts';

export function zshCompletion(commands: readonly CompletedCommand[]): string {
  const scripts = commands.filter(({ script }) => script !== undefined);
  const names = ['skarab', ...scripts.map(({ script }) => script)].join(' ');

  return `#compdef ${names}
# Completes skarab and the scripts of Kafka's tools in zsh. Printed by: skarab completion zsh
_skarab() {
  local -a commands subcommands
  local word
  case $service in
${scripts.map(({ script, name }) => `    ${script}) words=(skarab ${name} "\${(@)words[2,-1]}"); ((CURRENT++)) ;;`).join('\n')}
  esac
  if ((CURRENT == 2)); then
    commands=(${commands.map(description).join(' ')})
    _describe command commands
    return
  fi
  case $words[2] in
${commands.map(commandCase).join('\n')}
  esac
}
compdef _skarab ${names}
`;
}

const quoted = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;

const description = ({ name, summary }: CompletedCommand): string => quoted(`${name}:${summary}`);

function commandCase({ name, options, commands }: CompletedCommand): string {
  const lines = [`    ${name})`];
  if (commands.length > 0) {
    lines.push(
      // biome-ignore lint/suspicious/noTemplateCurlyInString: zsh syntax
      '      for word in ${words[3,CURRENT-1]}; do',
      '        case $word in',
      ...commands.map((command) => `          ${command.name}) ${optionsLine(command.options)}; return ;;`),
      '        esac',
      '      done',
      `      subcommands=(${commands.map(description).join(' ')})`,
      '      _describe command subcommands',
    );
  }
  return [...lines, `      ${optionsLine(options)}`, '      ;;'].join('\n');
}

function optionsLine(options: readonly CompletedOption[]): string {
  const specs = options.map(({ name, help, value, isFile }) => {
    // Brackets and colons separate the parts of a specification.
    const text = help.replace(/[[\]:\\]/g, '\\$&');
    const argument = value === undefined ? '' : `:${value.replaceAll(':', ' ')}:${isFile ? '_files' : ''}`;
    return quoted(`*--${name}[${text}]${argument}`);
  });
  return ['_arguments', ...specs, "'*: :'"].join(' ');
}
