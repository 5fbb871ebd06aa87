/**
 * The entry point of the process. It chooses the program, handles signals and sets the exit code. Everything else is in
 * functions that tests can call.
 *
 * The scripts in bin/ run `main.ts kafka-storage …`, `main.ts kafka-topics …` and so on; any other arguments are for
 * `skarab`. bin/skarab and, in a published package, launch.ts start this file with the same Node flags. Commands load
 * the server's packages on demand, and Node caches the compiled code between starts.
 */

import type { Dialog, Program } from '@skarab/command-line';
import { KAFKA_TOOLS } from '@skarab/kafka-tools';
import manifest from '../package.json' with { type: 'json' };
import { makeBlocking } from './blocking-output.ts';
import { loadCommands } from './commands/load-commands.ts';
import { enablePrivateCompileCache } from './compile-cache.ts';
import { endRequest } from './end-request.ts';
import { ignoreFullDisk, reportFault } from './fault-handler.ts';
import { HOST_NODE_COMMAND } from './host/messages.ts';
import { splitLines } from './input-lines.ts';
import { loadStartNode } from './node/load-on-demand.ts';

enablePrivateCompileCache();
process.on('uncaughtException', (error) => {
  // Leave the error to the listener of a node or a service (uncaught-errors.ts) if there is one.
  if (process.listenerCount('uncaughtException') > 1) return;
  reportFault(error, process.stderr);
  process.exit(1);
});

const isConnectScript = (name: string | undefined): boolean =>
  /^connect-(distributed|standalone|mirror-maker|internal-topics)$/.test(name ?? '');

/**
 * Returns the command name if the single executable was started through a link, such as `kafka-topics` for
 * `bin/kafka-topics.sh`. Otherwise it returns an empty array.
 */
function commandOfLink(path: string): string[] {
  const name = /([^\\/]*?)(\.sh|\.exe)?$/.exec(path)![1]!;
  return name === 'kafka-server-start' || isConnectScript(name) || Object.hasOwn(KAFKA_TOOLS, name) ? [name] : [];
}

async function chooseProgram(name: string | undefined): Promise<Program> {
  if (name === 'kafka-server-start') {
    return (await import('./kafka-server-start/kafka-server-start.ts')).kafkaServerStart(loadStartNode);
  }
  if (name === HOST_NODE_COMMAND) return (await import('./host/host-node.ts')).hostNode;
  if (name === 'connect-mirror-maker') return (await import('./replicate/mirror-maker-script.ts')).mirrorMakerScript;
  if (name === 'connect-internal-topics')
    return (await import('./service/connect-internal-topics.ts')).connectInternalTopics;
  if (isConnectScript(name)) return (await import('./service/connect-scripts.ts')).connectScript(name!);
  const loadTool = name?.startsWith('kafka-') ? KAFKA_TOOLS[name] : undefined;
  if (loadTool !== undefined) {
    const [{ toolScript }, tool] = await Promise.all([import('@skarab/kafka-tools/kafka-tool'), loadTool()]);
    return toolScript(tool);
  }
  const [{ skarab }, commands] = await Promise.all([import('./skarab.ts'), loadCommands(name)]);
  return skarab(commands, manifest.version);
}

/** The commands that run as services. */
const SERVICES = [
  'kafka-server-start',
  'broker',
  'container',
  HOST_NODE_COMMAND,
  'schema-registry',
  'gateway',
  'connect',
  'replicate',
  'rebalancer',
  'console',
  'operator',
];

/**
 * Reads the lines of standard input. On a terminal, the user can edit a line, recall earlier lines, and discard a line
 * with Ctrl+C.
 */
async function* readLines({ prompt, complete }: Dialog = { prompt: '', complete: () => [[], ''] }) {
  const { stdin, stdout } = process;
  if (prompt === '' && !stdin.isTTY) {
    yield* splitLines(stdin.setEncoding('utf8'));
    return;
  }

  const { createInterface } = await import('node:readline');
  const lines = createInterface({ input: stdin, output: stdout, terminal: stdin.isTTY, completer: complete, prompt });
  lines.on('SIGINT', () => {
    if (prompt === '') process.exit(130);
    lines.write(null, { ctrl: true, name: 'e' });
    lines.write(null, { ctrl: true, name: 'u' });
  });
  lines.prompt();

  try {
    for await (const line of lines) {
      yield line;
      lines.prompt();
    }
  } finally {
    // Leave raw mode now. In raw mode, Ctrl+C sends no signal, and would end the program without its cleanup.
    lines.close();
  }
}

// Keep the process alive with this timer. Other timers, such as those between connection attempts, do not keep it
// alive.
setInterval(() => {}, 2 ** 31 - 1);
const args = [...commandOfLink(process.argv0), ...process.argv.slice(2)];
const [name, ...rest] = args;
const isService = SERVICES.includes(name ?? '') || isConnectScript(name);
// Without a listener, SIGHUP kills the process. A service gets SIGHUP when its terminal is closed, even with nohup. It
// may also get SIGHUP from log rotation while it is still starting.
if (isService) process.on('SIGHUP', () => {});
const isServer = isService || name === 'dev';
// A server must keep serving while the reader of its log is slow, or the disk of its log is full.
for (const stream of [process.stdout, process.stderr]) {
  if (isServer) stream.on('error', ignoreFullDisk);
  else makeBlocking(stream);
}
const endRequested = endRequest(isServer);
const program = await chooseProgram(name);
process.exitCode = await program({
  args: name?.startsWith('kafka-') || isConnectScript(name) ? rest : args,
  env: process.env,
  stdout: process.stdout,
  stderr: process.stderr,
  readLines,
  endRequested,
  onHangup: (listener) => process.on('SIGHUP', listener),
});
// Exit explicitly, because a stopped node may leave open handles that would keep the process alive.
process.exit();
