/** Prints the batches and records of a segment, or of a snapshot of the metadata log. */
import { basename } from 'node:path';
import { StateError } from '@skarab/base';
import {
  decodeKRaftVersionRecord,
  decodeLeaderChangeMessage,
  decodeSnapshotFooterRecord,
  decodeSnapshotHeaderRecord,
  decodeVotersRecord,
  Reader,
} from '@skarab/protocol';
import { recordJson } from '@skarab/protocol/record-json';
import {
  ControlRecordType,
  type DecodedRecord,
  LegacyBatch,
  type LegacyMessage,
  parseControlRecordType,
  parseEndTransactionMarker,
  type RecordBatch,
} from '@skarab/records';
import { SegmentFile } from '../segment-file.ts';
import type { DumpLogContext } from './dump-log-options.ts';
import { type Findings, fieldTexts, optionalText } from './findings.ts';
import { type RecordText, recordTexts } from './record-texts.ts';

export function dumpSegment(
  file: string,
  { args, stdout }: DumpLogContext,
  findings: Findings,
  printJson: (batch: object) => void,
): void {
  stdout.write(`${titleOf(basename(file))}\n`);
  const textOf = recordTexts(args);
  const areRecordsShown = textOf !== undefined || args.has('deep-iteration');
  const isJson = args.has('json');
  const maxBytes = args.integer('max-bytes');
  using segment = new SegmentFile(file, maxBytes);
  let end = 0;
  let lastOffset = -1;

  for (const { batch, position } of segment.batchesFrom(0)) {
    const fields = batchFields(batch, position);
    const records: object[] = [];
    if (!isJson) stdout.write(`${fieldTexts(fields)}\n`);
    end = position + batch.sizeInBytes;

    for (const record of areRecordsShown ? recordsOf(batch) : []) {
      if (record.offset !== lastOffset + 1)
        findings.add('Non-consecutive offsets in ', file, `  ${lastOffset} is followed by ${record.offset}`);
      lastOffset = record.offset;
      if (isJson) records.push(recordObject(batch, record, textOf));
      else stdout.write(`${recordText(batch, record, textOf, args.has('skip-record-metadata'))}\n`);
    }

    if (!isJson) continue;
    const { deleteHorizonMs } = batch;
    printJson({ file, ...fields, deleteHorizonMs, ...(areRecordsShown && { records }) });
  }

  if (segment.size > end && maxBytes === undefined)
    stdout.write(`Found ${segment.size - end} invalid bytes at the end of ${basename(file)}\n`);
}

function recordsOf(batch: RecordBatch): Iterable<DecodedRecord | LegacyMessage> {
  return batch instanceof LegacyBatch ? [...batch.messages()] : batch.records();
}

function timestampTypeOf({ magic, timestampType }: RecordBatch): string {
  return magic === 0 ? 'NoTimestampType' : timestampType;
}

function titleOf(name: string): string {
  if (name === 'bootstrap.checkpoint') return 'KRaft bootstrap snapshot';
  const [, offset, epoch] = /^(\d+)(?:-(\d+))?\./.exec(name) ?? [];
  if (offset === undefined) throw new StateError(`${name} is not named after an offset`);
  return epoch === undefined
    ? `Log starting offset: ${Number(offset)}`
    : `Snapshot end offset: ${Number(offset)}, epoch: ${Number(epoch)}`;
}

function batchFields(batch: RecordBatch, position: number): Record<string, unknown> {
  return {
    ...(batch instanceof LegacyBatch ? { offset: batch.lastOffset } : ownFields(batch)),
    position,
    [timestampTypeOf(batch)]: batch.maxTimestamp,
    size: batch.sizeInBytes,
    magic: batch.magic,
    compresscodec: batch.compressionType,
    crc: batch.crc,
    isvalid: batch.isValidCrc(),
  };
}

/** Returns the fields that v2 batches have and v0 and v1 messages lack. */
function ownFields(batch: RecordBatch): Record<string, unknown> {
  return {
    baseOffset: batch.baseOffset,
    lastOffset: batch.lastOffset,
    count: batch.recordCount,
    baseSequence: batch.baseSequence,
    lastSequence: batch.lastSequence,
    producerId: batch.producerId,
    producerEpoch: batch.producerEpoch,
    partitionLeaderEpoch: batch.partitionLeaderEpoch,
    isTransactional: batch.isTransactional,
    isControl: batch.isControlBatch,
    deleteHorizonMs: optionalText(batch.deleteHorizonMs),
  };
}

function recordObject(
  batch: RecordBatch,
  record: DecodedRecord | LegacyMessage,
  textOf: RecordText | undefined,
): object {
  const { offset, timestamp, key, value } = record;
  const isControl = batch.isControlBatch;
  const content = isControl ? { control: controlText(record) } : textOf?.(record);
  return { offset, timestamp, keySize: key?.length ?? -1, valueSize: value?.length ?? -1, ...content };
}

function recordText(
  batch: RecordBatch,
  record: DecodedRecord | LegacyMessage,
  textOf: RecordText | undefined,
  isContentOnly: boolean,
): string {
  const parts: string[] = [];
  const isControl = batch.isControlBatch;

  if (!isContentOnly) {
    const metadata = fieldTexts({
      offset: record.offset,
      [timestampTypeOf(batch)]: record.timestamp,
      keySize: record.key?.length ?? -1,
      valueSize: record.value?.length ?? -1,
      ...('crc' in record
        ? // Messages with another CRC cannot be read.
          { isValid: true, crc: record.crc }
        : { sequence: record.sequence, headerKeys: `[${record.headers.map(({ key }) => key).join(',')}]` }),
    });
    parts.push(metadata);
    if (isControl) parts.push(controlText(record));
  }

  if (textOf !== undefined && !isControl) {
    const { key, value } = textOf(record);
    if (key !== undefined) parts.push(`key: ${key}`);
    if (value !== undefined) parts.push(`payload: ${value}`);
  }

  return parts.length === 0 ? '' : `| ${parts.join(' ')}`;
}

/** Maps each type of KRaft control record to its title in the output, its message name and its decoder. */
const KRAFT_RECORDS = {
  [ControlRecordType.LEADER_CHANGE]: ['LeaderChange:', 'LeaderChangeMessage', decodeLeaderChangeMessage],
  [ControlRecordType.SNAPSHOT_HEADER]: ['SnapshotHeader', 'SnapshotHeaderRecord', decodeSnapshotHeaderRecord],
  [ControlRecordType.SNAPSHOT_FOOTER]: ['SnapshotFooter', 'SnapshotFooterRecord', decodeSnapshotFooterRecord],
  [ControlRecordType.KRAFT_VERSION]: ['KRaftVersion', 'KRaftVersionRecord', decodeKRaftVersionRecord],
  [ControlRecordType.KRAFT_VOTERS]: ['KRaftVoters', 'VotersRecord', decodeVotersRecord],
} as const;

function controlText(record: Pick<DecodedRecord, 'key' | 'value'>): string {
  const marker = parseEndTransactionMarker(record);
  if (marker !== null) {
    const type = marker.type === ControlRecordType.COMMIT ? 'COMMIT' : 'ABORT';
    return `endTxnMarker: ${type} coordinatorEpoch: ${marker.coordinatorEpoch}`;
  }
  const type = parseControlRecordType(record.key);
  if (!(type in KRAFT_RECORDS)) return `controlType: UNKNOWN(${new Reader(record.key!, 2).int16()})`;
  const [title, name, decode] = KRAFT_RECORDS[type as keyof typeof KRAFT_RECORDS];
  // Every version of KRaft's control records begins with its version number, which is also the record's first field.
  const version = new Reader(record.value!).int16();
  return `${title} ${recordJson(name, decode(new Reader(record.value!), version), version)}`;
}
