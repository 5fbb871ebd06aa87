/** Runs the command of `skarab dev -- COMMAND`. The command gets the node's address from environment variables. */

import { spawn } from 'node:child_process';
import { constants } from 'node:os';
import { StateError } from '@skarab/base';
import type { Environment } from '@skarab/command-line';
import type { DevService } from './dev-services.ts';

export interface ChildCommandOptions {
  /** The program and its arguments. */
  readonly command: readonly string[];
  readonly env: Environment;
  readonly bootstrapServers: string;
  readonly services: readonly DevService[];
  /** Resolves with the name of a signal that must be forwarded to the command. */
  readonly endRequested: Promise<string>;
}

/**
 * Resolves with the exit code of the command; 128 + N if signal N ended it.
 *
 * @throws StateError if it cannot be started.
 */
export function runCommand({ command, env, endRequested, ...addresses }: ChildCommandOptions): Promise<number> {
  const { bootstrapServers, services } = addresses;
  const [program = '', ...args] = command;
  const child = spawn(program, args, {
    stdio: 'inherit',
    env: {
      ...env,
      KAFKA_BOOTSTRAP_SERVERS: bootstrapServers,
      KAFKA_BROKERS: bootstrapServers,
      ...Object.fromEntries(services.map(({ definition, service }) => [definition.urlVariable, service.url])),
    },
    // On Windows, npm and npx are scripts, which need a shell.
    shell: process.platform === 'win32',
  });

  void endRequested.then((signal) => {
    // Do not forward SIGINT on a terminal, because the terminal already sends it to the command as well.
    if (signal !== 'SIGINT' || !process.stdin.isTTY) child.kill(signal as NodeJS.Signals);
  });

  const kill = (): void => void child.kill('SIGKILL');
  process.once('exit', kill);
  return new Promise<number>((resolve, reject) => {
    child.once('error', ({ message }) => reject(new StateError(`cannot run '${program}': ${message}`)));
    child.once('exit', (code, signal) => resolve(code ?? 128 + constants.signals[signal!]));
  }).finally(() => process.off('exit', kill));
}
