/** Implements `FormatDirectories` with @skarab/metadata, on this machine's disks. */
import { systemClock, systemRandom } from '@skarab/base';
import { checkOwnership } from '@skarab/base/private-directory';
import { type FormatRequest, formatDirectories as format } from '@skarab/metadata';
import { DiskStorage } from '@skarab/storage';

export async function formatDirectories(request: FormatRequest, print: (line: string) => void): Promise<void> {
  for (const path of request.directories) checkOwnership(path, { claim: true });
  await format({ storage: new DiskStorage(), clock: systemClock, random: systemRandom }, request, print);
}
