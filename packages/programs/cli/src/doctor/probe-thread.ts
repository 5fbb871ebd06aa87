/**
 * The entry point of a thread that reports whether it can load the native CRC addon. The log cleaner's threads need
 * that addon.
 */
import { parentPort } from 'node:worker_threads';
import { loadNative } from '@skarab/records/crc32c';

parentPort!.postMessage(loadNative() !== null);
