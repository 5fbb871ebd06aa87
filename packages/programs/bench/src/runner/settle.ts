/** Waits between two runs, so that the data of one run is not written to the disk during the next run. */
import { pause } from '@skarab/load';
import { runCommand } from '../systems/program.ts';

const PAUSE_MS = 200;

/** Waits for the brokers to finish what a run has left them, then until the machine's dirty pages are written. */
export async function settle(): Promise<void> {
  await pause(PAUSE_MS);
  await runCommand({ program: 'sync', args: [] });
}
