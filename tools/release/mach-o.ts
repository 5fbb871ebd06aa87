/**
 * Gives a macOS executable an ad-hoc signature: the checksums of its pages, without a certificate. Pure.
 *
 * Embedding files removes Node's signature, and Apple silicon runs no unsigned code. Apple's `codesign` exists only on
 * macOS.
 * Source: the structures in osfmk/kern/cs_blobs.h and mach-o/loader.h of Apple's XNU.
 */
import { hash } from 'node:crypto';

const MH_MAGIC_64 = 0xfeedfacf;
const HEADER_BYTES = 32;
const LC_SEGMENT_64 = 0x19;
const LC_CODE_SIGNATURE = 0x1d;
const COMMAND_BYTES = 16;
const PAGE_SHIFT = 12;
const PAGE_BYTES = 1 << PAGE_SHIFT;
/** The memory page size on Apple silicon. */
const SEGMENT_ALIGNMENT = 16_384;
const HASH_BYTES = 32;
// A super blob with one entry, and a code directory of version 0x20400.
const SUPER_BLOB_BYTES = 20;
const DIRECTORY_BYTES = 88;
/** CS_ADHOC and CS_LINKER_SIGNED, with which `codesign` replaces the signature without `--force`. */
const FLAGS = 0x20002;

const aligned = (size: number, to: number): number => Math.ceil(size / to) * to;

/** Returns the position of each segment's load command, by the segment's name. */
function segmentsOf(file: Buffer): Map<string, number> {
  const segments = new Map<string, number>();
  for (let left = file.readUInt32LE(16), at = HEADER_BYTES; left > 0; left--, at += file.readUInt32LE(at + 4)) {
    if (file.readUInt32LE(at) === LC_CODE_SIGNATURE) throw new RangeError('The executable already has a signature');
    if (file.readUInt32LE(at) === LC_SEGMENT_64)
      segments.set(file.toString('latin1', at + 8, at + 24).replaceAll('\0', ''), at);
  }
  return segments;
}

/**
 * Returns the signed file.
 *
 * @throws RangeError unless `unsigned` is a 64-bit Mach-O file with room for another load command.
 */
export function signedAdHoc(unsigned: Buffer, identifier: string): Buffer {
  if (unsigned.readUInt32LE(0) !== MH_MAGIC_64) throw new RangeError('The executable is not a 64-bit Mach-O file');
  const segments = segmentsOf(unsigned);
  const commandAt = HEADER_BYTES + unsigned.readUInt32LE(20);
  if (unsigned.subarray(commandAt, commandAt + COMMAND_BYTES).some((byte) => byte !== 0))
    throw new RangeError('The executable has no room for the load command of a signature');
  const codeSize = aligned(unsigned.length, 16);
  const pages = Math.ceil(codeSize / PAGE_BYTES);
  const hashesAt = DIRECTORY_BYTES + identifier.length + 1;
  const directorySize = hashesAt + pages * HASH_BYTES;
  const signatureSize = SUPER_BLOB_BYTES + directorySize;
  const file = Buffer.concat([unsigned], codeSize + signatureSize);
  const writeWords = (at: number, words: readonly number[], order: 'LE' | 'BE'): void => {
    for (const [index, word] of words.entries()) file[`writeUInt32${order}`](word, at + 4 * index);
  };

  // The checksums cover the header, so it changes first. The signature is the end of the segment __LINKEDIT.
  writeWords(16, [file.readUInt32LE(16) + 1, file.readUInt32LE(20) + COMMAND_BYTES], 'LE');
  writeWords(commandAt, [LC_CODE_SIGNATURE, COMMAND_BYTES, codeSize, signatureSize], 'LE');
  const text = segments.get('__TEXT')!;
  const linkEdit = segments.get('__LINKEDIT')!;
  const linkEditSize = file.length - Number(file.readBigUInt64LE(linkEdit + 40));
  file.writeBigUInt64LE(BigInt(aligned(linkEditSize, SEGMENT_ALIGNMENT)), linkEdit + 32);
  file.writeBigUInt64LE(BigInt(linkEditSize), linkEdit + 48);

  const directory = codeSize + SUPER_BLOB_BYTES;
  writeWords(codeSize, [0xfade0cc0, signatureSize, 1, 0, SUPER_BLOB_BYTES], 'BE');
  writeWords(directory, [0xfade0c02, directorySize, 0x20400, FLAGS, hashesAt, DIRECTORY_BYTES, 0, pages], 'BE');
  file.writeUInt32BE(codeSize, directory + 32);
  // The size of a checksum, its type SHA-256, no platform, and the size of a page.
  file.set([HASH_BYTES, 2, 0, PAGE_SHIFT], directory + 36);

  // The position and size of the executable segment, and the flag of a main program.
  file.writeBigUInt64BE(file.readBigUInt64LE(text + 40), directory + 64);
  file.writeBigUInt64BE(file.readBigUInt64LE(text + 48), directory + 72);
  file.writeBigUInt64BE(1n, directory + 80);
  file.write(identifier, directory + DIRECTORY_BYTES, 'latin1');
  for (let page = 0; page < pages; page++) {
    const bytes = file.subarray(page * PAGE_BYTES, Math.min((page + 1) * PAGE_BYTES, codeSize));
    file.set(hash('sha256', bytes, 'buffer'), directory + hashesAt + page * HASH_BYTES);
  }

  return file;
}
