/** The entry point of an inspector thread: validates copies of batches exactly as the main thread would. */
import { realTimers, systemClock } from '@skarab/base';
import { ExpansionAllowance, validateAtOnce } from '@skarab/records';
import { mailboxOfThread } from '@skarab/threads';
import type { InspectionRequest, InspectionResponse } from './messages.ts';

const allowance = new ExpansionAllowance(systemClock.soon);
let isFlushDue = false;

const mailbox = mailboxOfThread<InspectionResponse, InspectionRequest>((rules, bytes) => {
  const result = validateAtOnce(bytes, rules, allowance);
  if (result?.ok === true) {
    const { ok, maxTimestamp, sourceCompression, isRebuilt } = result;
    mailbox.post({ ok, maxTimestamp, sourceCompression, isRebuilt }, isRebuilt ? [result.bytes] : []);
  } else mailbox.post(result);
  flushAfterGroup();
});

/** Batches that arrived together are reported together. The turn would last as long as further groups wait. */
function flushAfterGroup(): void {
  if (isFlushDue) return;
  isFlushDue = true;
  realTimers.queueMicrotask(() => {
    isFlushDue = false;
    mailbox.flush();
  });
}
