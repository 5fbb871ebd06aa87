/**
 * `POST …/topics/TOPIC/records`: produces a stream of JSON objects, and responds with one line for each.
 *
 * The status is 200 as soon as the stream is accepted. The `error_code` in each line reports the outcome of that
 * record.
 */

import { type Clock, messageOf } from '@skarab/base';
import { asIs, check, noted, titled } from '@skarab/http/api';
import { parseExactJson } from '@skarab/serde';
import * as v from 'valibot';
import { MAX_JSON_BYTES } from '../../requests/json-body.ts';
import { withinJsonLimits } from '../../requests/json-limits.ts';
import { OrderedResults, type StartedWork } from '../../requests/ordered-results.ts';
import { ERROR, RestError } from '../../requests/rest-error.ts';
import { untilExpired } from '../../requests/stream-ends.ts';
import { checkType, refuseField } from '../proxy-style.ts';
import type { RecordFormats } from '../record-format.ts';
import { JsonSplitter } from './json-splitter.ts';
import { buildRecord, NEW_RECORD } from './new-record.ts';
import { failureReport, RecordWriter, type Report, WRITTEN_RECORD } from './record-writer.ts';
import type { V3Routes } from './v3-route.ts';

const WRITE = {
  body: titled('NewRecordV3', noted('The body may be a stream of such objects', NEW_RECORD)),
  returns: noted('A line for each record', v.union([WRITTEN_RECORD, ERROR])),
};

export function addRecordRoutes(routes: V3Routes, formats: RecordFormats, clock: Clock): void {
  routes.add('POST /topics/:topic/records', 'Writes a stream of records', WRITE, async (call) => {
    const { request, param } = call;
    checkType(request);
    const writer = new RecordWriter(call, formats);
    const texts = untilExpired(splitJsonObjects(request.chunks()), request.caller, clock);
    const reports = new OrderedResults(texts, (text) => startWrite(writer, param('topic'), text), clock);
    return asIs({ status: 200, headers: { 'content-type': 'application/json' }, body: linesOf(reports) });
  });
}

async function* linesOf(reports: AsyncIterable<Report>): AsyncGenerator<string> {
  try {
    for await (const report of reports) yield `${JSON.stringify(report)}\r\n`;
  } catch (error) {
    yield `${JSON.stringify(failureReport(error))}\r\n`;
  }
}

async function* splitJsonObjects(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  const splitter = new JsonSplitter(MAX_JSON_BYTES);
  for await (const chunk of chunks) yield* splitter.split(chunk);
  if (!splitter.isComplete) throw new RestError(400, 'The last JSON object of the request body is incomplete');
}

async function startWrite(writer: RecordWriter, topic: string, text: string): Promise<StartedWork<Report>> {
  const size = text.length;
  try {
    const fields = check(NEW_RECORD, parseExactJson(withinJsonLimits(text)), refuseField);
    const { result } = await writer.start(buildRecord(topic, fields));
    return { result, size };
  } catch (error) {
    // In a stream, an unknown field also gets 400, not the usual 422.
    return { result: Promise.resolve({ error_code: 400, message: messageOf(error) }), size };
  }
}
