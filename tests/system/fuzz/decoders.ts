/**
 * Fuzzes the decoders of requests and record batches in this process. They must accept or reject each input quickly,
 * and throw only protocol errors.
 */
import { seededRandom } from '@skarab/base';
import { ApiError, apiCodecs, decodeRequestFrame, ProtocolError } from '@skarab/protocol';
import { type AppendOptions, validateAndAssignOffsets, validateProduceBatches } from '@skarab/records';
import { makeRecords } from './batches.ts';
import { encodeFuzzRequest } from './fuzz-request.ts';
import { ObservedValues } from './observed-values.ts';
import { RequestMaker } from './request-maker.ts';

const MAX_MS = 1000;
const PRODUCE_VERSION = 13;
const TOPIC: AppendOptions = {
  offsetStart: 0,
  leaderEpoch: 0,
  origin: 'client',
  targetCompression: 'producer',
  maxMessageBytes: 1 << 20,
  maxDecompressedBytes: 32 << 20,
  nowMs: 1_700_000_000_000,
  timestampType: 'CreateTime',
  timestampBeforeMaxMs: Number.MAX_SAFE_INTEGER,
  timestampAfterMaxMs: 3_600_000,
  compactedTopic: false,
  topicPartition: 't0-0',
};

/**
 * Decodes generated inputs for `durationMs`. Returns 1 after the first failure, which is printed with its input;
 * else 0.
 */
export function fuzzDecoders(seed: number, durationMs: number): number {
  const random = seededRandom(seed);
  const maker = new RequestMaker(random);
  const observed = new ObservedValues();
  const endMs = performance.now() + durationMs;
  let inputs = 0;

  for (; performance.now() < endMs; inputs++) {
    const bytes =
      inputs % 2 === 0 ? makeRecords(random, true) : encodeFuzzRequest(maker.next(1), 1, observed).subarray(4);
    const startedAt = performance.now();

    try {
      if (inputs % 2 === 0) readRecords(bytes);
      else readRequest(bytes);
      const tookMs = performance.now() - startedAt;
      if (tookMs > MAX_MS) throw new Error(`took ${Math.round(tookMs)} ms`);
    } catch (error) {
      console.error(`seed ${seed}, input ${inputs}, ${bytes.toString('base64').slice(0, 2000)}`, error);
      return 1;
    }
  }

  console.log(`seed ${seed}: ${inputs} requests and batches were accepted or rejected`);
  return 0;
}

function readRecords(bytes: Uint8Array): void {
  if (validateProduceBatches(bytes, PRODUCE_VERSION) === null) validateAndAssignOffsets(bytes, TOPIC);
}

function readRequest(bytes: Uint8Array): void {
  try {
    const { apiKey, apiVersion, body } = decodeRequestFrame(bytes);
    apiCodecs.get(apiKey)?.request.decode(body, apiVersion);
  } catch (error) {
    if (!(error instanceof ProtocolError || error instanceof ApiError)) throw error;
  }
}
