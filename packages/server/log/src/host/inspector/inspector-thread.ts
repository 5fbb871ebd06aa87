/** The entry point of an inspector thread: validates copies of batches exactly as the main thread would. */
import { realTimers, systemClock } from '@skarab/base';
import { ExpansionAllowance, type ValidatedBatch, type ValidationFailure, validateAtOnce } from '@skarab/records';
import { mailboxOfThread } from '@skarab/threads';
import type { InspectionRequest, InspectionResponse } from './messages.ts';

/**
 * The maximum factor by which a rebuilt batch may be larger than the original. The rebuilt batch waits in memory, but
 * the memory limit for requests counts only the original size.
 */
const MAX_GROWTH = 4;

const allowance = new ExpansionAllowance(systemClock.soon);
let isFlushDue = false;

const mailbox = mailboxOfThread<InspectionResponse, InspectionRequest>((rules, bytes) => {
  const result = validate(bytes, rules);
  if (result?.ok === true) {
    const { ok, maxTimestamp, sourceCompression, isRebuilt } = result;
    mailbox.post({ ok, maxTimestamp, sourceCompression, isRebuilt }, isRebuilt ? [result.bytes] : []);
  } else mailbox.post(result);
  flushAfterGroup();
});

/**
 * Validates a batch. Returns null to leave the batch to the main thread, where an unexpected error fails only one
 * request.
 */
function validate(bytes: Uint8Array, rules: InspectionRequest): ValidatedBatch | ValidationFailure | null {
  try {
    const result = validateAtOnce(bytes, rules, allowance);
    return result?.ok === true && result.bytes.length > MAX_GROWTH * bytes.length ? null : result;
  } catch {
    // The main thread validates the batch again. There, the error is logged, and fails only its request.
    return null;
  }
}

/**
 * Sends the results as soon as all batches that arrived together are validated. Waiting for the end of the event loop
 * iteration would delay the results while more batches are queued.
 */
function flushAfterGroup(): void {
  if (isFlushDue) return;
  isFlushDue = true;
  realTimers.queueMicrotask(() => {
    isFlushDue = false;
    mailbox.flush();
  });
}
