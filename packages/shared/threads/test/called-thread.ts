/** The entry point of the thread in calls.test.ts. */
import { StorageError } from '@skarab/base';
import { serveCalls, transferring } from '../src/calls/index.ts';

export const methods = {
  addToBase: async (value: number): Promise<number> => value + (await main.call('base')),
  echo: (bytes: Uint8Array<ArrayBuffer>) => transferring(bytes, [bytes.buffer]),
  fail: (): void => {
    throw new StorageError('/disk', 'EIO', 'broken');
  },
  exit: (): void => process.exit(3),
  hang: () => new Promise<void>(() => {}),
};

const main = serveCalls<{ base(): number }>(methods);
