/**
 * `POST …/topics/TOPIC/records:batch`: writes a list of records. Each record has an ID, which identifies it in the
 * response.
 */
import { INTEGER, longList, maybe, object } from '@skarab/http/api';
import * as v from 'valibot';
import { RestError } from '../../requests/rest-error.ts';
import type { RecordFormats } from '../record-format.ts';
import { buildRecord, RECORD_FIELDS } from './new-record.ts';
import { RecordWriter, type Report, WRITTEN_FIELDS } from './record-writer.ts';
import type { V3Routes } from './v3-route.ts';

/** The maximum number of records in a batch. The default of Confluent's proxy is 10. */
const MAX_ENTRIES = 100;

const ID = v.pipe(
  v.unknown(),
  v.transform((id) =>
    typeof id === 'string' && /^[\w-]{1,80}$/.test(id) ? id : refuse('Batch entry identifier is not a valid string.'),
  ),
  v.string(),
);
const BATCH = {
  body: maybe(object({ entries: maybe(longList(object({ id: ID, ...RECORD_FIELDS }))) })),
  returns: v.object({
    successes: v.array(v.object({ id: v.string(), ...WRITTEN_FIELDS })),
    failures: v.array(v.object({ id: v.string(), error_code: INTEGER, message: v.string() })),
  }),
  statuses: [207],
};

export function addBatchRoutes(routes: V3Routes, formats: RecordFormats): void {
  routes.add('POST /topics/:topic/records:batch', 'Writes a list of records', BATCH, async (call, { body }) => {
    const { entries = [] } = (await body()) ?? refuse('Request body is empty. Data is required.');
    if (entries.length === 0) refuse('Empty batch.');
    if (entries.length > MAX_ENTRIES) refuse('Too many entries in batch.');
    const records = new Map(entries.map((entry) => [entry.id, buildRecord(call.param('topic'), entry)]));
    if (records.size < entries.length) refuse('Batch entry IDs are not distinct.');
    const writer = new RecordWriter(call, formats, call.request.signal);
    const pending: Promise<Report & { readonly id: string }>[] = [];
    for (const [id, record] of records) {
      const { result } = await writer.start(record);
      pending.push(result.then((report) => ({ id, ...report })));
    }
    const reports = await Promise.all(pending);
    return {
      successes: reports.filter((report) => 'offset' in report).map(({ error_code: _, ...written }) => written),
      failures: reports.filter((report) => 'message' in report),
    };
  });
}

function refuse(reason: string): never {
  throw new RestError(42208, reason);
}
