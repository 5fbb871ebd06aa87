/** Prints the indexes of a segment, and compares them with its log. */

import { CorruptDataError } from '@skarab/base';
import { Reader } from '@skarab/protocol';
import { readBytes } from '../input-file.ts';
import { SegmentFile } from '../segment-file.ts';
import type { DumpLogContext } from './dump-log-options.ts';
import type { Findings, PrintEntry } from './findings.ts';

const OFFSET_ENTRY_BYTES = 8;
const TIME_ENTRY_BYTES = 12;
const TRANSACTION_ENTRY_BYTES = 34;

interface OffsetEntry {
  readonly offset: number;
  readonly position: number;
}

interface TimeEntry {
  readonly timestamp: number;
  readonly offset: number;
}

const baseOffsetOf = (file: string): number => Number(/(\d+)\.\w+$/.exec(file)?.[1] ?? 0);
const besides = (file: string, suffix: string): string => file.replace(/\.\w+$/, suffix);

export function dumpOffsetIndex(
  file: string,
  { args, stdout }: DumpLogContext,
  findings: Findings,
  printEntry: PrintEntry,
): void {
  const entries = readOffsetIndex(file);
  if (entries.length === 0) {
    stdout.write(`${file} is empty.\n`);
    return;
  }

  if (args.has('index-sanity-check')) {
    checkLastOffset(file, entries.at(-1)!.offset, 'offset');
    stdout.write(`${file} passed sanity check.\n`);
    return;
  }

  using segment = new SegmentFile(besides(file, '.log'));
  for (const { offset, position } of withoutPadding(entries, file)) {
    const found = segment.batchesFrom(position).next().value?.batch.lastOffset;
    if (found !== offset) findings.add('Mismatches in :', file, `  Index offset: ${offset}, log offset: ${found}`);
    if (!args.has('verify-index-only')) printEntry({ offset, position });
  }
}

export function dumpTimeIndex(
  file: string,
  { args, stdout }: DumpLogContext,
  findings: Findings,
  printEntry: PrintEntry,
): void {
  const entries = readTimeIndex(file);
  if (args.has('index-sanity-check')) {
    if (entries.length > 0) checkLastOffset(file, entries.at(-1)!.offset, 'time');
    stdout.write(`${file} passed sanity check.\n`);
    return;
  }

  const positions = readOffsetIndex(besides(file, '.index'));
  using segment = new SegmentFile(besides(file, '.log'));
  let previous = -1;

  for (const { timestamp, offset } of withoutPadding(entries, file)) {
    const start = positions.findLast((entry) => entry.offset <= offset)?.position ?? 0;
    const batch = segment.batchesFrom(start).find((found) => found.batch.lastOffset >= offset)?.batch;

    if (batch?.lastOffset !== offset)
      findings.add(
        'The following indexed offsets are not found in :',
        file,
        `Indexed offset: ${offset}, found log offset: ${batch?.lastOffset ?? -1}`,
      );
    else {
      let largest = -1;
      for (const record of batch.records()) largest = Math.max(largest, record.timestamp);
      if (largest !== timestamp)
        findings.add(
          'Found timestamp mismatch in :',
          file,
          `  Index timestamp: ${timestamp}, log timestamp: ${largest}`,
        );

      if (previous >= timestamp)
        findings.add(
          'Found out of order timestamp in :',
          file,
          `  Index timestamp: ${timestamp}, Previously indexed timestamp: ${previous}`,
        );
    }

    if (!args.has('verify-index-only')) printEntry({ timestamp, offset });
    previous = timestamp;
  }
}

export function dumpTransactionIndex(file: string, printEntry: PrintEntry): void {
  const bytes = readBytes(file);
  const reader = new Reader(bytes);
  for (let left = bytes.length; left >= TRANSACTION_ENTRY_BYTES; left -= TRANSACTION_ENTRY_BYTES) {
    printEntry({
      version: reader.int16(),
      producerId: reader.int64(),
      firstOffset: reader.int64(),
      lastOffset: reader.int64(),
      lastStableOffset: reader.int64(),
    });
  }
}

function readOffsetIndex(file: string): OffsetEntry[] {
  const base = baseOffsetOf(file);
  return readEntries(file, OFFSET_ENTRY_BYTES, (reader) => ({
    offset: base + reader.int32(),
    position: reader.int32(),
  }));
}

function readTimeIndex(file: string): TimeEntry[] {
  const base = baseOffsetOf(file);
  return readEntries(file, TIME_ENTRY_BYTES, (reader) => ({
    timestamp: Number(reader.int64()),
    offset: base + reader.int32(),
  }));
}

function readEntries<Entry>(file: string, entryBytes: number, read: (reader: Reader) => Entry): Entry[] {
  const bytes = readBytes(file);
  const reader = new Reader(bytes);
  return Array.from({ length: Math.floor(bytes.length / entryBytes) }, () => read(reader));
}

/** Yields the entries of an index, without the zero padding at the end of an active segment's index. */
function* withoutPadding<Entry extends { readonly offset: number }>(
  entries: readonly Entry[],
  file: string,
): Generator<Entry> {
  for (const [index, entry] of entries.entries()) {
    if (index > 0 && entry.offset === baseOffsetOf(file)) return;
    yield entry;
  }
}

/** @throws CorruptDataError */
function checkLastOffset(file: string, last: number, kind: 'offset' | 'time'): void {
  const base = baseOffsetOf(file);
  if (last >= base) return;
  const name = kind === 'offset' ? 'index' : 'time index';
  throw new CorruptDataError(
    `Corrupt ${name} found, ${name} file (${file}) has non-zero size but the last offset is ${last} which is less than the base offset ${base}`,
    { file },
  );
}
