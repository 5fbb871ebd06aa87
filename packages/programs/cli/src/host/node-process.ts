/** Starts this program again as one node of the host: from the sources, the bundle or the single executable. */
import { spawn } from 'node:child_process';
import { isSea } from 'node:sea';
import type { Environment, Output } from '@skarab/command-line';
import { splitLines } from '../input-lines.ts';
import { type FromNode, HOST_NODE_COMMAND, type ToNode } from './messages.ts';

export interface NodeProcess {
  /** Drops the message if the process has ended. */
  send(message: ToNode): void;
  kill(): void;
  /** Resolves with the exit code, the name of a signal, or why the process could not be started. */
  readonly ended: Promise<number | string>;
}

/**
 * Starts the process of one node. The node's log goes to `output` in whole lines. The node ID is passed as an argument
 * only so that `ps` shows it.
 */
export function spawnNode(
  id: number,
  env: Environment,
  output: Output,
  onMessage: (message: FromNode) => void,
): NodeProcess {
  const program = isSea() ? [] : [...process.execArgv, process.argv[1]!];
  const child = spawn(process.execPath, [...program, HOST_NODE_COMMAND, String(id)], {
    env,
    stdio: ['ignore', 'pipe', 'inherit', 'ipc'],
  });
  child.on('message', onMessage);
  const exited = new Promise<number | string>((resolve) => {
    child.on('error', ({ message }) => resolve(message)).once('exit', (code, signal) => resolve(code ?? signal!));
  });

  const copyLog = async (): Promise<void> => {
    for await (const line of splitLines(child.stdout!.setEncoding('utf8'))) output.write(`${line}\n`);
  };

  return {
    send: (message) => void (child.connected && child.send(message, () => {})),
    kill: () => void child.kill('SIGKILL'),
    ended: copyLog().then(
      () => exited,
      () => exited,
    ),
  };
}
