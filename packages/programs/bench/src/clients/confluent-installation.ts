/** Installs @confluentinc/kafka-javascript outside the workspace, because the package needs install scripts. */
import { runCommand } from '../systems/program.ts';
import { confluentInstaller } from '../systems/repository.ts';

const VARIABLE = 'SKARAB_BENCH_CLIENTS';

/** The installation directory. It is set only in driver processes. */
export const confluentDirectory = process.env[VARIABLE] ?? '';

/**
 * Installs the package unless it is installed, and passes its directory on to child processes.
 *
 * @throws Error with the installer's output.
 */
export async function installConfluent(): Promise<void> {
  process.env[VARIABLE] = (await runCommand({ program: confluentInstaller, args: [] })).trim();
}
