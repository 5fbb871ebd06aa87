/**
 * Kafka's command-line tools. Each tool is both a command, such as `skarab topics`, and a script, such as
 * `bin/kafka-topics.sh`.
 *
 * The command and the script take the same options and print the same results. They differ in their help texts and
 * failure output: the script behaves like JVM Kafka's script, and the command like the other commands of `skarab`.
 */
import { KAFKA_VERSION } from '@skarab/base';
import {
  type Command,
  errorText,
  type Options,
  type Output,
  type Program,
  type ProgramContext,
  renderTable,
  UsageError,
} from '@skarab/command-line';
import type { AdminClient } from './client/admin-client.ts';
import {
  type CommandLine,
  commandLineHelp,
  type PositionalArguments,
  parseCommandLine,
  type ToolCommand,
  usageLines,
} from './command-line.ts';
import { parseToolArguments, type ToolArguments, type ToolOptions } from './tool-arguments.ts';

export interface ConnectOptions {
  /** Replaces `default.api.timeout.ms`. */
  readonly timeoutMs?: number;
  /** Replaces `--bootstrap-server`. */
  readonly brokers?: string | undefined;
  /** Replaces `--command-config`. */
  readonly configFile?: string | undefined;
}

export interface ToolContext<Name extends string = string>
  extends Pick<ProgramContext, 'env' | 'stdout' | 'stderr' | 'readLines' | 'endRequested'> {
  readonly args: ToolArguments<Name>;
  /** Returns a client for `--bootstrap-server` or `--bootstrap-controller`, which is closed when the tool ends. */
  readonly connect: (options?: ConnectOptions) => Promise<AdminClient>;
}

/** What a script prints after a failure, and its exit code. */
export interface ToolFailure {
  readonly stdout?: string;
  readonly stderr?: string;
  readonly code: number;
}

export interface KafkaTool<Name extends string = string> {
  /** The name of the command. `tools.ts` lists the names of the scripts. */
  readonly name: string;
  readonly summary: string;
  readonly description: readonly string[];
  readonly examples: readonly string[];
  /** What the script prints above its options. */
  readonly intro: string;
  readonly options: ToolOptions<Name>;
  /** The subcommands, if the tool has any. In that case, the tool's own options precede the subcommand. */
  readonly commands?: Readonly<Record<string, ToolCommand>>;
  /** The positional arguments of the tool, if it has no subcommands. */
  readonly words?: PositionalArguments;
  /**
   * Converts the arguments of older versions of the script into the current form.
   *
   * @throws TerseFailure
   */
  modernize?(words: readonly string[], stdout: Output): readonly string[];
  /** @throws UsageError if the options don't fit together. */
  check?(args: ToolArguments<Name>, output: { readonly stdout: Output; readonly stderr: Output }): void;
  /** Resolves with the exit code, or with nothing for 0. */
  run(context: ToolContext<Name>): Promise<number> | Promise<void>;
  /**
   * Describes a failure of `run` as JVM Kafka's script does. `words` are the script's arguments.
   *
   * If this returns undefined, the error's message is printed. After a `UsageError`, the options are printed too.
   */
  failure?(error: unknown, words: readonly string[]): ToolFailure | undefined;
  /**
   * Describes an invalid command line. A tool defines this only if Kafka's script does not print the options in that
   * case.
   */
  usageFailure?(message: string): ToolFailure;
}

/** The connection options for all tools that have no subcommands. */
export const CONNECTION_OPTIONS = {
  'bootstrap-server': { value: 'HOST:PORT', help: 'Brokers to connect to, separated by commas.' },
  'command-config': {
    value: 'FILE',
    help: "Properties of Kafka's clients, such as security.protocol, ssl.truststore.location and sasl.jaas.config.",
  },
  help: { help: 'Show this help.' },
  version: { help: 'Show the version of Kafka.' },
} as const;

/** The option of tools that can also connect to controllers. */
export const CONTROLLER_OPTION = {
  'bootstrap-controller': { value: 'HOST:PORT', help: 'Controllers to connect to instead of brokers.' },
} as const;

/** The connection options for tools that have subcommands and can connect to either brokers or controllers. */
export const NODE_OPTIONS = {
  'bootstrap-server': { ...CONNECTION_OPTIONS['bootstrap-server'], group: 'connection', required: true },
  'bootstrap-controller': { ...CONTROLLER_OPTION['bootstrap-controller'], group: 'connection', required: true },
} as const;

export function toolCommand(tool: KafkaTool): Command {
  const { commands, words } = tool;

  return {
    name: `skarab ${tool.name}`,
    summary: tool.summary,
    usage:
      commands !== undefined
        ? '[options] COMMAND [options]'
        : words
          ? `[options] [${words.name.toUpperCase()} …]`
          : '[options]',
    description: tool.description,
    options: documentedOptions(tool.options),
    ...(commands && {
      commands: Object.entries(commands).map(([name, { help, options }]) => ({
        name,
        summary: help,
        options: documentedOptions(options),
      })),
    }),
    examples: tool.examples,
    run: async (context) => {
      const args = parse(tool, context.args);
      if (args.has('version')) return printVersion(context);
      tool.check?.(args, context);
      return runTool(tool, args, context);
    },
  };
}

function documentedOptions(options: ToolOptions): Options {
  return Object.fromEntries(
    Object.entries(options).map(([name, { value, short, required, help }]) => [
      name,
      {
        ...(value !== undefined && { value }),
        ...(short !== undefined && { short }),
        ...(required && { required }),
        help,
        noEnv: true,
      } as const,
    ]),
  );
}

function parse(tool: KafkaTool, args: readonly string[]): ToolArguments {
  const line = commandLineOf(tool);
  return line === undefined ? parseToolArguments(tool.options, args) : parseCommandLine(line, args);
}

/**
 * Returns the command-line grammar of a tool, or undefined for a tool whose arguments `parseToolArguments` reads
 * instead.
 */
function commandLineOf({ name, intro, options, commands, words }: KafkaTool): CommandLine | undefined {
  if (commands === undefined && words === undefined) return undefined;
  return { script: `kafka-${name}`, intro, options, commands: commands ?? {}, ...(words && { words }) };
}

export function toolScript(tool: KafkaTool): Program {
  return async (context) => {
    const { stdout, stderr } = context;
    const line = commandLineOf(tool);
    let isRunning = false;

    try {
      const args = parse(tool, tool.modernize?.(context.args, stdout) ?? context.args);
      if (line !== undefined && args.has('help')) {
        stdout.write(commandLineHelp(line, args.command));
        return 0;
      }
      if (line === undefined && (context.args.length === 0 || args.has('help'))) throw new UsageError(tool.intro);
      if (args.has('version')) return printVersion(context);
      tool.check?.(args, context);
      isRunning = true;
      return await runTool(tool, args, context);
    } catch (error) {
      const isUsage = error instanceof UsageError;
      const failure = isRunning
        ? tool.failure?.(error, context.args)
        : isUsage
          ? tool.usageFailure?.(error.message)
          : undefined;
      if (failure !== undefined) {
        stdout.write(failure.stdout ?? '');
        stderr.write(failure.stderr ?? '');
        return failure.code;
      }

      if (isUsage && line !== undefined) {
        const command = context.args.find((word) => Object.hasOwn(line.commands, word));
        stderr.write(`${usageLines(line, command)}${line.script}: error: ${error.message}\n`);
        return 1;
      }

      stderr.write(`${errorText(error)}\n`);
      if (isUsage) stderr.write(optionTable(tool.options));
      return 1;
    }
  };
}

function printVersion({ stdout }: ProgramContext): number {
  stdout.write(`${KAFKA_VERSION}\n`);
  return 0;
}

async function runTool(tool: KafkaTool, args: ToolArguments, context: ProgramContext): Promise<number> {
  const { env, stdout, stderr, readLines, endRequested } = context;
  let client: AdminClient | undefined;

  const connect = async ({ timeoutMs, brokers, configFile }: ConnectOptions = {}): Promise<AdminClient> => {
    // Import the admin client only for commands that connect, because loading it takes most of their startup time.
    const { connectAdminClient } = await import('./client/admin-client.ts');
    client ??= connectAdminClient({
      brokers: brokers ?? args.value('bootstrap-server'),
      controllers: args.value('bootstrap-controller'),
      configFile: configFile ?? args.value('command-config'),
      stderr,
      timeoutMs,
    });
    return client;
  };

  try {
    return (await tool.run({ args, env, stdout, stderr, readLines, endRequested, connect })) ?? 0;
  } finally {
    client?.close();
  }
}

function optionTable(options: ToolOptions): string {
  const rows = Object.entries(options)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, { value, help }]): [string, string] => [`--${name}${value === undefined ? '' : ` <${value}>`}`, help]);
  return `${renderTable([['Option', 'Description'], ['------', '-----------'], ...rows]).join('\n')}\n`;
}
