/**
 * Queues over HTTP:
 *
 * ```
 * POST /v1/topics/TOPIC/queues/GROUP/acquire?max=10&wait=20&lock=30       returns records with receipts
 * POST /v1/receipts/acknowledge                                           also release, reject, renew
 * ```
 */
import { HttpError, json, type Route } from '@skarab/http';
import { StreamRecords } from '../records/stream-record.ts';
import { jsonIn } from '../requests/json-body.ts';
import { listIn } from '../requests/json-fields.ts';
import { kafkaRoute } from '../requests/kafka-route.ts';
import type { Feature, GatewayContext } from '../context/gateway-context.ts';
import type { LeaseAction } from '../share-groups/leases.ts';
import { DEFAULT_SECONDS, MAX_RECORDS, MAX_SECONDS } from '../share-groups/queue-limits.ts';
import { isReceipt, type Queues } from '../share-groups/queues.ts';

const ACTIONS: readonly (readonly [name: string, action: LeaseAction, summary: string])[] = [
  ['acknowledge', 'accept', 'Ends the work on acquired records'],
  ['release', 'release', 'Has acquired records delivered again'],
  ['reject', 'reject', 'Has acquired records never delivered again'],
  ['renew', 'renew', 'Extends the time for acquired records'],
];

export function queueRoutes(context: GatewayContext, queues: Queues): Feature {
  const records = new StreamRecords(context.topicSchemas);
  const acquire = kafkaRoute(
    'POST',
    '/v1/topics/:topic/queues/:group/acquire',
    'Acquires records of a share group',
    async ({ caller, params, query, signal }) => {
      const acquired = await queues.acquire({
        caller,
        topic: params['topic']!,
        group: params['group']!,
        signal,
        max: countIn(query),
        waitMs: 1000 * numberIn(query, 'wait', DEFAULT_SECONDS.wait, MAX_SECONDS.wait),
        lockMs: 1000 * numberIn(query, 'lock', DEFAULT_SECONDS.lock, MAX_SECONDS.lock),
      });
      const receipts = acquired.map(({ receipt }) => receipt);
      if (signal.aborted) await queues.settle(caller, receipts, 'release');
      const texts = await Promise.all(
        acquired.map(async ({ record, receipt }) => {
          const { json: text } = await records.read(record);
          return `{"receipt":"${receipt}","deliveryCount":${record.deliveryCount},${text.slice(1)}`;
        }),
      );
      return { status: 200, headers: { 'content-type': 'application/json' }, body: `{"records":[${texts.join(',')}]}` };
    },
  );
  const settle = ACTIONS.map(
    ([name, action, summary]): Route =>
      kafkaRoute('POST', `/v1/receipts/${name}`, summary, async (request) => {
        const receipts = receiptsIn(await jsonIn(await request.bytes()));
        const expired = await queues.settle(request.caller, receipts, action);
        return json(expired.length === 0 ? 200 : 410, { done: receipts.length - expired.length, expired });
      }),
  );
  return { routes: [acquire, ...settle] };
}

function receiptsIn(body: unknown): string[] {
  const list = listIn('the request body', body) ?? [];
  if (list.length === 0 || !list.every(isReceipt))
    throw new HttpError(400, 'the request body must be a list of receipts');
  return [...new Set(list)];
}

function countIn(query: URLSearchParams): number {
  const count = numberIn(query, 'max', 1, MAX_RECORDS);
  if (Number.isInteger(count) && count > 0) return count;
  throw new HttpError(400, `max=${count} must be a whole number from 1 to ${MAX_RECORDS}`);
}

function numberIn(query: URLSearchParams, name: string, fallback: number, max: number): number {
  const text = query.get(name);
  if (text === null) return fallback;
  const value = Number(text);
  if (/^\d+(\.\d+)?$/.test(text) && value <= max) return value;
  throw new HttpError(400, `${name}=${text} must be a number up to ${max}`);
}
