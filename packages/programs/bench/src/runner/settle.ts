/** Waits between two runs, so that the data of one run is not written to the disk during the next run. */
import { pause } from '@skarab/load';
import { runCommand } from '../systems/program.ts';

/** Waits `pauseMs` for the brokers to delete files, then until the machine's dirty pages are written. */
export async function settle(pauseMs: number): Promise<void> {
  await pause(pauseMs);
  await runCommand({ program: 'sync', args: [] });
}
