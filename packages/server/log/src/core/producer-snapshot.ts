/**
 * Encodes and decodes producer snapshots (`.snapshot`). A snapshot lists the producers known at an offset, with each
 * producer's last batch.
 *
 * Layout: version int16, crc uint32 (CRC-32C of what follows it), then the entries; see the generated
 * `ProducerSnapshot`.
 * Source: org.apache.kafka.storage.internals.log.ProducerStateManager (readSnapshot, writeSnapshot).
 */
import { CorruptDataError, KafkaError, readInt16, readInt32, UnknownFormatError, writeInt32 } from '@skarab/base';
import {
  decodeProducerSnapshot,
  encodeProducerSnapshot,
  newProducerSnapshot,
  type ProducerEntry,
  Reader,
  Writer,
} from '@skarab/protocol';
import { crc32c } from '@skarab/records';
import { ProducerStateEntry } from './producer-state-entry.ts';

const VERSION = 1;
const CRC_POSITION = 2;
const ENTRIES_POSITION = 6;

/** The size of one entry in bytes. It is used to compute the maximum number of entries that a file can hold. */
const ENTRY_SIZE = 42;

/** Encodes a snapshot, sorted by producer ID. */
export function encodeSnapshot(producers: Iterable<ProducerStateEntry>): Uint8Array {
  const producerEntries = [...producers].sort((a, b) => a.producerId - b.producerId).map(toProducerEntry);
  const writer = new Writer(ENTRIES_POSITION + 4 + producerEntries.length * ENTRY_SIZE);
  writer.int16(VERSION);
  encodeProducerSnapshot(writer, newProducerSnapshot({ producerEntries }), VERSION);
  const bytes = writer.toBytes();
  writeInt32(bytes, CRC_POSITION, crc32c(bytes, ENTRIES_POSITION));
  return bytes;
}

/**
 * Decodes a snapshot.
 *
 * @throws CorruptDataError
 */
export function decodeSnapshot(bytes: Uint8Array, file: string): ProducerStateEntry[] {
  if (bytes.length < ENTRIES_POSITION) throw new CorruptDataError('Snapshot is shorter than its header', { file });
  const version = readInt16(bytes, 0);
  const stored = readInt32(bytes, CRC_POSITION) >>> 0;
  const computed = crc32c(bytes, ENTRIES_POSITION);
  if (version !== VERSION) {
    const Failure = version > VERSION && stored === computed ? UnknownFormatError : CorruptDataError;
    throw new Failure(`Snapshot contained an unknown file version ${version}`, { file });
  }

  if (stored !== computed) {
    throw new CorruptDataError(
      `Snapshot is corrupt (CRC is no longer valid). Stored crc: ${stored}. Computed crc: ${computed}`,
      { file },
    );
  }

  try {
    const reader = new Reader(bytes, CRC_POSITION, Math.ceil(bytes.length / ENTRY_SIZE));
    return decodeProducerSnapshot(reader, VERSION).producerEntries.map(toStateEntry);
  } catch (cause) {
    if (!(cause instanceof KafkaError)) throw cause;
    throw new CorruptDataError(`Snapshot failed schema validation: ${cause.message}`, { file, cause });
  }
}

function toProducerEntry(entry: ProducerStateEntry): ProducerEntry {
  return {
    producerId: BigInt(entry.producerId),
    epoch: entry.producerEpoch,
    lastSequence: entry.lastSequence,
    lastOffset: BigInt(entry.lastDataOffset),
    offsetDelta: entry.lastOffsetDelta,
    timestamp: BigInt(entry.lastTimestamp),
    coordinatorEpoch: entry.coordinatorEpoch,
    currentTxnFirstOffset: BigInt(entry.currentTxnFirstOffset ?? -1),
  };
}

function toStateEntry(stored: ProducerEntry): ProducerStateEntry {
  const entry = new ProducerStateEntry(Number(stored.producerId));
  entry.producerEpoch = stored.epoch;
  entry.coordinatorEpoch = stored.coordinatorEpoch;
  entry.lastTimestamp = Number(stored.timestamp);
  if (stored.currentTxnFirstOffset >= 0n) entry.currentTxnFirstOffset = Number(stored.currentTxnFirstOffset);
  if (stored.lastOffset >= 0n) {
    entry.addBatch(stored.epoch, {
      lastSequence: stored.lastSequence,
      lastOffset: Number(stored.lastOffset),
      offsetDelta: stored.offsetDelta,
      timestamp: Number(stored.timestamp),
    });
  }
  return entry;
}
