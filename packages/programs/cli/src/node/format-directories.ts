/** Implements `FormatDirectories` with @skarab/metadata, on this machine's disks. */
import { systemClock, systemRandom } from '@skarab/base';
import { formatDirectories as format } from '@skarab/metadata';
import { DiskStorage } from '@skarab/storage';
import type { FormatDirectories } from './running-node.ts';

export const formatDirectories: FormatDirectories = (request, print) =>
  format({ storage: new DiskStorage(), clock: systemClock, random: systemRandom }, request, print);
