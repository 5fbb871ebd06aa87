/** The RPC service that offers queues on top of share groups. */

import { type Duration, durationMs } from '@bufbuild/protobuf/wkt';
import { Code, ConnectError, type ServiceImpl } from '@connectrpc/connect';
import type { LeaseAction } from '../share-groups/leases.ts';
import { DEFAULT_SECONDS, MAX_RECORDS, MAX_SECONDS } from '../share-groups/queue-limits.ts';
import { isReceipt } from '../share-groups/queues.ts';
import { callerIn } from './caller-value.ts';
import { AcknowledgeType, type QueueService } from './generated/skarab/v1/skarab_pb.ts';
import { recordMessage } from './record-message.ts';
import type { RpcContext } from './rpc-context.ts';

const ACTIONS: ReadonlyMap<AcknowledgeType, LeaseAction> = new Map([
  [AcknowledgeType.UNSPECIFIED, 'accept'],
  [AcknowledgeType.ACCEPT, 'accept'],
  [AcknowledgeType.RELEASE, 'release'],
  [AcknowledgeType.REJECT, 'reject'],
  [AcknowledgeType.RENEW, 'renew'],
]);

export function queueService({ queues }: RpcContext): ServiceImpl<typeof QueueService> {
  return {
    async acquire({ topic, groupId, maxRecords = 1, wait, lock }, { values, signal, timeoutMs }) {
      const caller = callerIn(values);
      if (topic === '' || groupId === '') throw invalid('topic and group_id are required');
      if (maxRecords < 1 || maxRecords > MAX_RECORDS) throw invalid(`max_records must be 1 to ${MAX_RECORDS}`);

      const acquired = await queues.acquire({
        caller,
        topic,
        group: groupId,
        max: maxRecords,
        signal,
        waitMs: Math.min(parseDuration('wait', wait), timeoutMs() ?? Number.POSITIVE_INFINITY),
        lockMs: parseDuration('lock', lock),
      });
      if (signal.aborted) {
        const receipts = acquired.map(({ receipt }) => receipt);
        await queues.settle(caller, receipts, 'release');
        throw signal.reason;
      }

      const records = acquired.map(({ record, receipt }) => ({
        record: recordMessage(record),
        receipt,
        deliveryCount: record.deliveryCount,
      }));
      return { records };
    },

    async acknowledge({ receipts, type }, { values }) {
      const action = ACTIONS.get(type);
      if (action === undefined) throw invalid('type is unknown');
      if (!receipts.every(isReceipt)) throw invalid('receipts must be those of Acquire');
      return { expired: await queues.settle(callerIn(values), [...new Set(receipts)], action) };
    },
  };
}

/**
 * Converts a duration to milliseconds. A missing duration gets its default.
 *
 * @throws ConnectError INVALID_ARGUMENT if it is out of range.
 */
function parseDuration(name: 'wait' | 'lock', duration: Duration | undefined): number {
  if (duration === undefined) return 1000 * DEFAULT_SECONDS[name];
  const value = durationMs(duration);
  if (value < 0 || value > 1000 * MAX_SECONDS[name])
    throw invalid(`${name} must be up to ${MAX_SECONDS[name]} seconds`);
  return value;
}

function invalid(message: string): ConnectError {
  return new ConnectError(message, Code.InvalidArgument);
}
