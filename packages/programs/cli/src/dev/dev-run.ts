/**
 * One run of `skarab dev`. It starts the node and creates the initial topics and messages. It then serves until the
 * command ends or a signal arrives.
 */
import { errorText, type ProgramContext, Progress } from '@skarab/command-line';
import { type RunNodeOptions, runNode } from '../node/run-node.ts';
import type { RunningNode } from '../node/running-node.ts';
import { runCommand } from './child-command.ts';
import { addDevNode, findDevNode } from './dev-nodes.ts';
import { closeDevServices, startDevServices, type WantedService } from './dev-services.ts';
import { createInitialTopics, type InitialTopic } from './initial-topics.ts';
import type { SeedMessage } from './seed-file.ts';
import { programName, welcome } from './welcome.ts';

export interface DevRunOptions extends Omit<RunNodeOptions, 'endRequested' | 'onStartFailed' | 'task'> {
  /** The program and its arguments; undefined to serve until a signal arrives. */
  readonly command: readonly string[] | undefined;
  readonly topics: readonly InitialTopic[];
  readonly messages: readonly SeedMessage[];
  readonly isTemporary: boolean;
  readonly services: readonly WantedService[];
  readonly hasDemo: boolean;
}

/** The exit code if a signal arrives before the command has started. */
const INTERRUPTED = 130;

/**
 * Resolves with the command's exit code. If the run itself fails, this prints the reason in one sentence and resolves
 * with 1.
 */
export async function runDev(options: DevRunOptions, context: ProgramContext): Promise<number> {
  const { config, command } = options;
  const report = (text: string): number => {
    context.stderr.write(`skarab dev: ${text}\n`);
    return 1;
  };

  let hasStarted = false;
  const code = await runNode({
    ...options,
    endRequested: context.endRequested,
    onStartFailed: (error) => report(explain(error, options)),
    task: async (node) => {
      hasStarted = true;
      const remove = addDevNode({ bootstrapServers: node.bootstrapServers, logDir: config.metadataLogDir });
      return serve(node, options, context)
        .catch((error: unknown) => report(errorText(error)))
        .finally(remove);
    },
  });
  return code === 0 && command !== undefined && !hasStarted ? INTERRUPTED : code;
}

async function serve(node: RunningNode, options: DevRunOptions, context: ProgramContext): Promise<number> {
  const { config, command, topics, messages, isTemporary, logger } = options;
  const { bootstrapServers } = node;
  const progress = new Progress(context.stderr);
  await createInitialTopics(node, topics, messages, progress).finally(() => progress.clear());
  const services = await startDevServices(options.services, bootstrapServers, logger);
  let stopDemo: (() => Promise<void>) | undefined;

  try {
    const urlOf = (name: string) => services.find(({ definition }) => definition.name === name)?.service.url;
    const urls = { registryUrl: urlOf('schema-registry'), connectUrl: urlOf('connect') };
    if (options.hasDemo) stopDemo = await (await import('./demo-shop.ts')).startShop(bootstrapServers, urls, logger);
    if (command !== undefined) return await runCommand({ ...context, command, bootstrapServers, services });
    const where = isTemporary ? 'deleted on exit' : `stored in ${config.logDirs.join(', ')}`;
    context.stdout.write(welcome(bootstrapServers, where, services, programName(context.env), options.hasDemo));
    await context.endRequested;
    return 0;
  } finally {
    await stopDemo?.();
    await closeDevServices(services);
  }
}

/** Says why the node could not start, and what to do. */
function explain(error: unknown, { config }: DevRunOptions): string {
  const port = config.listeners.broker[0]?.port ?? 0;
  const other = findDevNode(config.metadataLogDir, port);
  if (other !== undefined) {
    const { bootstrapServers, logDir } = other;
    return `Skarab already runs at ${bootstrapServers} with its records in ${logDir}; use that, or start another one: skarab dev --temporary --listen-addr 127.0.0.1:0`;
  }
  const text = errorText(error);
  return text.includes(`:${port} (listener `) ? `${text}, for example: skarab dev --listen-addr 127.0.0.1:0` : text;
}
