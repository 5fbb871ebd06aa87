/**
 * `POST …/topics/TOPIC/records`: writes a stream of JSON objects, and responds with a line for each.
 *
 * The status is 200 as soon as the stream is accepted; `error_code` in each line tells what has become of the record.
 */
import { Buffer } from 'node:buffer';
import type { Clock } from '@skarab/base';
import { parseExactJson } from '@skarab/serde';
import { MAX_JSON_BYTES } from '../../server/json-body.ts';
import { OrderedResults, type StartedWork } from '../../server/ordered-results.ts';
import { untilExpired } from '../../server/stream-ends.ts';
import { checkNames, checkType, countIn, fieldsOf, listIn, required, textIn } from '../body.ts';
import { restErrorOf } from '../kafka-failure.ts';
import { PartitionCheck } from '../partition-check.ts';
import type { RecordFormats } from '../record-format.ts';
import { RestError } from '../rest-error.ts';
import { JsonSplitter } from './json-splitter.ts';
import { encodeField } from './record-fields.ts';
import type { V3Call, V3Routes } from './v3-route.ts';

const FIELDS = ['partition_id', 'headers', 'key', 'value', 'timestamp'];
const NO_BODY = 'Payload error. Request body is empty. Data is required.';

export function addRecordRoutes(routes: V3Routes, formats: RecordFormats, clock: Clock): void {
  routes.addRaw('POST', '/clusters/:cluster/topics/:topic/records', 'Writes a stream of records', async (call) => {
    const { request } = call;
    checkType(request);
    if (request.headers['content-length'] === '0') throw new RestError(422, NO_BODY);
    const partitions = new PartitionCheck(call.admin, call.param('topic'));
    const reports = new OrderedResults(untilExpired(textsOf(request.chunks()), request.caller, clock), (text) =>
      startWrite(call, formats, partitions, text),
    );
    return { status: 200, headers: { 'content-type': 'application/json' }, body: linesOf(reports) };
  });
}

async function* linesOf(reports: AsyncIterable<object>): AsyncGenerator<string> {
  try {
    for await (const report of reports) yield `${JSON.stringify(report)}\n`;
  } catch (error) {
    yield `${JSON.stringify(failureReport(error))}\n`;
  }
}

async function* textsOf(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  const splitter = new JsonSplitter(MAX_JSON_BYTES);
  let isEmpty = true;
  for await (const chunk of chunks)
    for (const text of splitter.split(chunk)) {
      isEmpty = false;
      yield text;
    }
  if (!splitter.isComplete) throw new RestError(400, 'The last JSON object of the request body is incomplete');
  if (isEmpty) throw new RestError(422, NO_BODY);
}

/** Records with schemas wait for them here, so that the order is kept. */
async function startWrite(
  { client, resources, param }: V3Call,
  formats: RecordFormats,
  partitions: PartitionCheck,
  text: string,
): Promise<StartedWork<object>> {
  const size = text.length;
  try {
    const { record, view } = await recordIn(formats, param('topic'), text);
    await partitions.check([record]);
    const result = client
      .producer()
      .send(record)
      .then(
        ({ topic, partition, offset, timestamp }) => ({
          ...{ error_code: 200, cluster_id: resources.clusterId, topic_name: topic, partition_id: partition, offset },
          ...{ timestamp: new Date(timestamp).toISOString(), ...view },
        }),
        failureReport,
      );
    return { result, size };
  } catch (error) {
    return { result: Promise.resolve(failureReport(error)), size };
  }
}

async function recordIn(formats: RecordFormats, topic: string, text: string) {
  const fields = checkNames(fieldsOf('The record', parse(text)), FIELDS, 400);
  const headers = (listIn('headers', fields['headers']) ?? []).map((item, i) => {
    const { name, value } = fieldsOf(`headers[${i}]`, item);
    return [required(`headers[${i}].name`, name, textIn), headerValue(textIn(`headers[${i}].value`, value))] as const;
  });
  const key = await encodeField(formats, topic, 'key', fields['key']);
  const value = await encodeField(formats, topic, 'value', fields['value']);
  const record = {
    ...{ topic, headers, key: key.bytes, value: value.bytes },
    partition: countIn('partition_id', fields['partition_id']),
    timestamp: timestampIn(textIn('timestamp', fields['timestamp'])),
  };
  const view = { ...(key.view && { key: key.view }), ...(value.view && { value: value.view }) };
  return { record, view };
}

function parse(text: string): unknown {
  try {
    return parseExactJson(text);
  } catch (error) {
    throw new RestError(400, `The record is not valid JSON: ${(error as Error).message}`);
  }
}

function headerValue(text: string | undefined): Uint8Array | null {
  return text === undefined ? null : Buffer.from(text, 'base64');
}

function timestampIn(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  const timestamp = Date.parse(text);
  if (Number.isNaN(timestamp)) throw new RestError(400, `Bad Request: timestamp=${text} is not a date in ISO 8601`);
  return timestamp;
}

function failureReport(error: unknown): object {
  const known = restErrorOf(error, 'v3') ?? new RestError(500, 'Internal Server Error');
  return { error_code: known instanceof RestError ? known.errorCode : known.status, message: known.message };
}
