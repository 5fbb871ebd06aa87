/**
 * Queues over HTTP:
 *
 * ```
 * POST /v1/topics/TOPIC/queues/GROUP/acquire?max=10&wait=20&lock=30       returns records with receipts
 * POST /v1/receipts/acknowledge                                           also release, reject, renew
 * ```
 */

import { HttpError, json, text } from '@skarab/http';
import { asIs, COUNT, describedAs, integer, longList, noted, orDigits, titled } from '@skarab/http/api';
import * as v from 'valibot';
import type { Feature, GatewayContext } from '../context/gateway-context.ts';
import { RECORD_FIELDS } from '../records/record-schemas.ts';
import { StreamRecords } from '../records/stream-record.ts';
import { kafkaRoutes } from '../requests/kafka-route.ts';
import type { LeaseAction } from '../share-groups/leases.ts';
import { DEFAULT_SECONDS, MAX_RECORDS, MAX_SECONDS } from '../share-groups/queue-limits.ts';
import { isReceipt, type Queues } from '../share-groups/queues.ts';

const ACTIONS: readonly (readonly [name: string, action: LeaseAction, summary: string])[] = [
  ['acknowledge', 'accept', 'Acknowledges acquired records'],
  ['release', 'release', 'Releases acquired records for redelivery'],
  ['reject', 'reject', 'Rejects acquired records, so that they are not redelivered'],
  ['renew', 'renew', 'Extends the lock on acquired records'],
];

function seconds(note: string, fallback: number, max: number) {
  const message = `must be a number of seconds up to ${max}`;
  const text = v.pipe(v.unknown(), v.transform(String), v.regex(/^\d+(\.\d+)?$/, message), v.transform(Number));
  return v.optional(noted(note, v.pipe(text, v.number(), v.minValue(0), v.maxValue(max, message))), fallback);
}

const ACQUIRED = titled('AcquiredRecord', v.object({ receipt: v.string(), deliveryCount: COUNT, ...RECORD_FIELDS }));
const ACQUIRE = {
  query: {
    max: v.optional(noted('How many records at most', orDigits(integer(1, MAX_RECORDS))), 1),
    wait: seconds('How many seconds to wait for a record', DEFAULT_SECONDS.wait, MAX_SECONDS.wait),
    lock: seconds('For how many seconds nobody else gets the records', DEFAULT_SECONDS.lock, MAX_SECONDS.lock),
  },
  returns: v.object({ records: v.array(ACQUIRED) }),
};
const SETTLE = {
  body: longList(describedAs(noted('A receipt', v.string()), v.custom<string>(isReceipt, 'must be a receipt'))),
  returns: v.object({ done: COUNT, expired: noted('Receipts that are not valid any more', v.array(v.string())) }),
  statuses: [200, 410],
};

export function queueRoutes(context: GatewayContext, queues: Queues): Feature {
  const route = kafkaRoutes(context.clock);
  const records = new StreamRecords(context.topicSchemas);

  const acquire = route(
    'POST /topics/:topic/queues/:group/acquire',
    'Acquires records of a share group',
    ACQUIRE,
    async ({ caller, params, signal }, { query: { max, wait, lock } }) => {
      const { topic = '', group = '' } = params;
      const times = { waitMs: 1000 * wait, lockMs: 1000 * lock };
      const acquired = await queues.acquire({ caller, topic, group, signal, max, ...times });
      const receipts = acquired.map(({ receipt }) => receipt);
      if (signal.aborted) await queues.settle(caller, receipts, 'release');
      const texts = await Promise.all(
        acquired.map(async ({ record, receipt }) => {
          const fields = (await records.read(record)).json.slice(1);
          return `{"receipt":"${receipt}","deliveryCount":${record.deliveryCount},${fields}`;
        }),
      );
      return asIs(text(200, `{"records":[${texts.join(',')}]}`, 'application/json'));
    },
  );

  const settle = ACTIONS.map(([name, action, summary]) =>
    route(`POST /receipts/${name}`, summary, SETTLE, async ({ caller }, { body }) => {
      const receipts = [...new Set(await body())];
      if (receipts.length === 0) throw new HttpError(400, 'the request body must be a list of receipts');
      const expired = await queues.settle(caller, receipts, action);
      const result = { done: receipts.length - expired.length, expired };
      return expired.length === 0 ? result : asIs(json(410, result));
    }),
  );
  return { routes: [acquire, ...settle] };
}
