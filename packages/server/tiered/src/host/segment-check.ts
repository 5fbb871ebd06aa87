/** Checks a segment before its copy, because the other replicas delete their intact ones once the copy is finished. */
import { Buffer } from 'node:buffer';
import { type ByteSource, type Clock, CorruptDataError, nextTurn } from '@skarab/base';
import { MAGIC_V2, nextBatchSize, RecordBatch } from '@skarab/records';

const PIECE_SIZE = 256 << 10;
const MAGIC_POSITION = 16;

/** Errors: `CorruptDataError` unless the source consists of whole batches with valid checksums; those of the source. */
export async function checkBatches(log: ByteSource, clock: Clock, signal: AbortSignal): Promise<void> {
  let buffer = Buffer.allocUnsafeSlow(Math.min(PIECE_SIZE, log.byteLength));
  for (let position = 0; position < log.byteLength; ) {
    if (position > 0) await nextTurn(clock);
    signal.throwIfAborted();
    const rest = log.byteLength - position;
    const piece = buffer.subarray(0, rest);
    for (let done = 0; done < piece.length; ) done += await log.readInto(position + done, piece.subarray(done));

    let [at, size] = [0, nextBatchSize(piece, 0)];
    for (; size > 0 && at + size <= piece.length; size = nextBatchSize(piece, at)) {
      if (piece[at + MAGIC_POSITION]! >= MAGIC_V2) new RecordBatch(piece, at).ensureValid();
      at += size;
    }
    if (at === 0 && (size < 0 || size > rest)) throw new CorruptDataError('The last batch is incomplete', { position });
    if (at === 0) buffer = Buffer.allocUnsafeSlow(size);
    position += at;
  }
}
