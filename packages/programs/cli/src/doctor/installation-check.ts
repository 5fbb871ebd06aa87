/** Checks which fast paths are available on this machine. */
import { once } from 'node:events';
import { getCompileCacheDir } from 'node:module';
import { isSea } from 'node:sea';
import { lacksSse42, messageOf, slowPaths, startThread } from '@skarab/base';
import { canSendFile } from '@skarab/network/sendfile';
import { loadNative } from '@skarab/records/crc32c';
import manifest from '../../package.json' with { type: 'json' };
import { type Finding, failed, ok, warning } from './finding.ts';

export async function* checkInstallation(): AsyncGenerator<Finding> {
  const files = import.meta.url.endsWith('.ts') ? 'sources' : 'bundle';
  const node = `Node.js ${process.versions.node} for ${process.platform}-${process.arch}`;
  yield ok('Program', `Skarab ${manifest.version} as ${isSea() ? 'single executable' : files}, with ${node}`);

  const hasAddon = loadNative() !== null;
  yield hasAddon
    ? ok('CRC', "checksums use the processor's instruction")
    : warning('CRC', reasonAbout('checksums'), adviceAboutAddon());
  yield canSendFile()
    ? ok('sendfile', 'the kernel sends records from files to sockets')
    : warning('sendfile', reasonAbout('sendfile'), 'It needs Linux with glibc, and Node.js 26 or later.');
  yield await checkThreads(hasAddon);

  const cache = getCompileCacheDir();
  yield cache === undefined
    ? warning(
        'Code cache',
        'every start compiles the program',
        'Set NODE_COMPILE_CACHE to a directory that only you can write to.',
      )
    : ok('Code cache', `compiled code is kept in ${cache}`);
}

function adviceAboutAddon(): string {
  if (lacksSse42()) return 'Give a virtual machine the processor model of its host, or at least x86-64-v2.';
  return isSea()
    ? 'It needs librt of glibc, and /proc or a temporary directory that allows programs.'
    : 'Install the package @node-rs/crc32 with its optional dependencies.';
}

function reasonAbout(word: string): string {
  const path = slowPaths().find(({ message }) => message.includes(word));
  return path === undefined ? 'it is turned off' : `${path.message} (${path.reason})`;
}

async function checkThreads(hasAddon: boolean): Promise<Finding> {
  try {
    const [hasAddonToo] = await once(startThread('probe-thread', import.meta.url), 'message');
    if (hasAddon && !hasAddonToo)
      return warning('Threads', 'worker threads compute checksums with tables', 'Please report this as a bug.');
    return ok('Threads', 'worker threads start, for the cleaner, disks, Parquet and plugins');
  } catch (error) {
    const advice = 'Check that the installation is complete, and the limit on processes (ulimit -u, pids.max).';
    return failed('Threads', `cannot start a worker thread: ${messageOf(error)}`, advice);
  }
}
