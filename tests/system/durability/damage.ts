/**
 * Ways to damage the files of a partition: truncation, flipped bits, garbage, leftover files. Each function takes the
 * partition's directory.
 */
import { appendFileSync, copyFileSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import type { Random } from '@skarab/base';
import { iterateBatches } from '@skarab/records';
import { segmentFiles } from './filled-log.ts';

export type Damage = (directory: string, random: Random) => void;

const lastLog = (directory: string): string => segmentFiles(directory, '.log').at(-1)!;

/** Flips a random bit of one byte. */
function flipBit(file: string, position: number, random: Random): void {
  const bytes = readFileSync(file);
  bytes[position] = bytes[position]! ^ (1 << random.int(8));
  writeFileSync(file, bytes);
}

/** Returns the positions of the batches in a log file. */
function batchPositions(file: string): number[] {
  let position = 0;
  return [...iterateBatches(readFileSync(file))].map((batch) => {
    const at = position;
    position += batch.sizeInBytes;
    return at;
  });
}

/** Number of header bytes before the part of a batch that the checksum covers. */
const CRC_COVERS_FROM = 21;
const LENGTH_POSITION = 8;
const MAGIC_POSITION = 16;

function inBatch(file: string, batch: number, offset: (size: number, random: Random) => number) {
  return (random: Random): void => {
    const positions = batchPositions(file);
    const start = positions[batch]!;
    const end = positions[batch + 1] ?? statSync(file).size;
    flipBit(file, start + offset(end - start, random), random);
  };
}

function setMagic(file: string, batch: number, magic: number): void {
  const bytes = readFileSync(file);
  bytes[batchPositions(file)[batch]! + MAGIC_POSITION] = magic;
  writeFileSync(file, bytes);
}

const inBody = (size: number, random: Random): number => CRC_COVERS_FROM + random.int(size - CRC_COVERS_FROM);

export const damages = {
  cutTail: (directory, random) => truncateSync(lastLog(directory), random.int(statSync(lastLog(directory)).size)),
  cutTailToNothing: (directory) => truncateSync(lastLog(directory), 0),
  garbageTail: (directory, random) => appendFileSync(lastLog(directory), random.bytes(1 + random.int(500))),
  zeroTail: (directory) => appendFileSync(lastLog(directory), Buffer.alloc(4096)),
  flipInLastSegment: (directory, random) => inBatch(lastLog(directory), 3, inBody)(random),
  flipInFirstSegment: (directory, random) => inBatch(segmentFiles(directory, '.log')[0]!, 3, inBody)(random),
  flipLengthInLastSegment: (directory, random) =>
    inBatch(lastLog(directory), 3, () => LENGTH_POSITION + random.int(4))(random),
  flipLengthInFirstSegment: (directory, random) =>
    inBatch(segmentFiles(directory, '.log')[0]!, 3, () => LENGTH_POSITION + random.int(4))(random),
  /** Sets a version that does not exist. */
  unknownMagic: (directory) => setMagic(lastLog(directory), 3, 6),
  /** Sets the oldest version, whose batches have another format. */
  oldestMagic: (directory) => setMagic(lastLog(directory), 3, 0),
  flipBaseOffsetInLastSegment: (directory, random) => inBatch(lastLog(directory), 3, () => random.int(8))(random),
  noIndexes: (directory) => {
    for (const suffix of ['.index', '.timeindex']) for (const file of segmentFiles(directory, suffix)) rmSync(file);
  },
  noIndexOfFirst: (directory) => rmSync(segmentFiles(directory, '.index')[0]!),
  oddIndexes: (directory, random) => {
    for (const file of segmentFiles(directory, '.index')) appendFileSync(file, random.bytes(3));
    for (const file of segmentFiles(directory, '.timeindex')) appendFileSync(file, random.bytes(5));
  },
  randomIndexes: (directory, random) => {
    for (const file of segmentFiles(directory, '.index')) writeFileSync(file, random.bytes(8 * 40));
    for (const file of segmentFiles(directory, '.timeindex')) writeFileSync(file, random.bytes(12 * 40));
  },
  emptyIndexes: (directory) => {
    for (const suffix of ['.index', '.timeindex'])
      for (const file of segmentFiles(directory, suffix)) truncateSync(file, 0);
  },
  zeroIndexes: (directory) => {
    for (const file of segmentFiles(directory, '.index')) writeFileSync(file, Buffer.alloc(8 * 40));
    for (const file of segmentFiles(directory, '.timeindex')) writeFileSync(file, Buffer.alloc(12 * 40));
  },
  randomSnapshots: (directory, random) => {
    for (const file of segmentFiles(directory, '.snapshot')) writeFileSync(file, random.bytes(70));
  },
  noSnapshots: (directory) => {
    for (const file of segmentFiles(directory, '.snapshot')) rmSync(file);
  },
  leftoverDeleted: (directory, random) => {
    for (const suffix of ['.log', '.index', '.timeindex']) {
      writeFileSync(`${directory}/${'0'.repeat(17)}003${suffix}.deleted`, random.bytes(300));
    }
  },
  leftoverCleaned: (directory) => {
    const log = segmentFiles(directory, '.log')[0]!;
    copyFileSync(log, `${log}.cleaned`);
    truncateSync(`${log}.cleaned`, 100);
    writeFileSync(log.replace(/\.log$/, '.index.cleaned'), '');
  },
  leftoverSwap: (directory) => {
    const log = segmentFiles(directory, '.log')[0]!;
    copyFileSync(log, `${log}.swap`);
  },
  strangeFiles: (directory) => {
    writeFileSync(`${directory}/notes.txt`, 'not a Kafka file');
    writeFileSync(`${directory}/.hidden`, '');
  },
  nothing: () => {},
} satisfies Record<string, Damage>;
