/**
 * `POST …/topics/TOPIC/records:batch`: writes a list of records, each with an ID by which the response names it.
 */
import { mapSliced, systemClock } from '@skarab/base';
import { fieldsOf, listIn, readBody, required } from '../body.ts';
import type { RecordFormats } from '../record-format.ts';
import { RestError } from '../../requests/rest-error.ts';
import { type NewRecord, RECORD_FIELDS, recordIn } from './new-record.ts';
import { RecordWriter, type Report } from './record-writer.ts';
import type { V3Routes } from './v3-route.ts';

interface Entry {
  readonly id: string;
  readonly record: NewRecord;
}

/** The most records in a batch. The default of Confluent's proxy is 10. */
const MAX_ENTRIES = 100;
const ENTRY_FIELDS = ['id', ...RECORD_FIELDS];
const MULTI_STATUS = 207;

export function addBatchRoutes(routes: V3Routes, formats: RecordFormats): void {
  routes.add(
    'POST',
    '/topics/:topic/records:batch',
    'Writes a list of records',
    async (call) => {
      const entries = await entriesIn(call.param('topic'), await readBody(call.request));
      const writer = new RecordWriter(call, formats, call.request.signal);
      const pending: Promise<Report>[] = [];
      for (const { id, record } of entries) {
        const { result } = await writer.start(record);
        pending.push(result.then((report) => ({ id, ...report })));
      }
      const reports = await Promise.all(pending);
      return {
        successes: reports.flatMap(({ error_code: code, ...written }) => (code === 200 ? [written] : [])),
        failures: reports.filter((report) => report.error_code !== 200),
      };
    },
    MULTI_STATUS,
  );
}

/** Errors: RestError 400, 422, 42208. */
async function entriesIn(topic: string, body: unknown): Promise<Entry[]> {
  if (body == null) throw new RestError(42208, 'Request body is empty. Data is required.');
  const items = listIn('entries', fieldsOf('The request body', body, ['entries'])['entries']) ?? [];
  if (items.length === 0) throw new RestError(42208, 'Empty batch.');
  if (items.length > MAX_ENTRIES) throw new RestError(42208, 'Too many entries in batch.');
  const entries = await mapSliced(systemClock, items, (item, i) => {
    const fields = fieldsOf(`entries[${i}]`, item, ENTRY_FIELDS);
    const id = required(`entries[${i}].id`, fields['id'], (_, value) => value);
    if (typeof id !== 'string' || !/^[\w-]{1,80}$/.test(id))
      throw new RestError(42208, 'Batch entry identifier is not a valid string.');
    return { id, record: recordIn(topic, fields) };
  });
  if (new Set(entries.map(({ id }) => id)).size < entries.length)
    throw new RestError(42208, 'Batch entry IDs are not distinct.');
  return entries;
}
