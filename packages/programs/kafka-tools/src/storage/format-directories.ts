/** Implements `FormatDirectories` with @skarab/metadata, on this machine's disks. */
import { systemClock, systemRandom } from '@skarab/base';
import { type FormatRequest, formatDirectories as format } from '@skarab/metadata';
import { DiskStorage } from '@skarab/storage';

export const formatDirectories = (request: FormatRequest, print: (line: string) => void): Promise<void> =>
  format({ storage: new DiskStorage(), clock: systemClock, random: systemRandom }, request, print);
