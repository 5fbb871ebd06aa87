/** The routes that search, export and show records. */

import type { ConsumerRecord } from '@skarab/client';
import type { Route } from '@skarab/http';
import { asIs, COUNT, integer, orDigits, type QueryOf } from '@skarab/http/api';
import * as v from 'valibot';
import type { DecoderChoice, Decoders, ShownRecord } from '../api/records.ts';
import { COLUMNS } from '../core/columns.ts';
import { DECODERS } from '../core/decoders/decoders.ts';
import { FILE_FORMATS } from '../core/export-formats.ts';
import { CURSOR, parseCursor, type Range, remainderOf } from '../core/record-page.ts';
import { TextFilter } from '../core/text-filter.ts';
import { CelFilter } from '../filter/cel-filter.ts';
import type { FilterThreads } from '../filter/filter-threads.ts';
import { ConsoleError } from '../host/console-error.ts';
import { LogScanner } from '../records/log-scanner.ts';
import { describeAuthorized, fetchOptions, listRanges } from '../records/ranges.ts';
import { RecordDecoder } from '../records/record-decoder.ts';
import { MAX_EXPORTED_RECORDS, RecordExport } from '../records/record-export.ts';
import { RecordSearch, type SearchPlan } from '../records/record-search.ts';
import { SchemaDecoder } from '../records/schema-decoder.ts';
import { TransactionMarks } from '../records/transaction-marks.ts';
import { type Api, FLAG, type RequestContext, typed } from './api.ts';
import { LIMIT } from './lists.ts';

const FILTER = v.optional(v.pipe(v.string(), v.maxLength(500)));
const isDecoder = (name: unknown): boolean =>
  Object.hasOwn(DECODERS, String(name)) || /^protobuf:[\w.]+$/.test(String(name));
const DECODER = v.optional(
  v.custom<DecoderChoice>(isDecoder, `must be protobuf:MESSAGE, or one of ${Object.keys(DECODERS).join(', ')}`),
);
const CHOSEN_DECODERS = { keyFormat: DECODER, valueFormat: DECODER };
const SEARCH = {
  ...CHOSEN_DECODERS,
  from: v.optional(v.picklist(['newest', 'oldest', 'offset', 'time', 'live']), 'newest'),
  at: v.optional(orDigits(integer(0, 8e15)), 0),
  until: v.optional(orDigits(integer(0, 8e15))),
  partition: v.optional(orDigits(COUNT)),
  text: FILTER,
  cel: FILTER,
  columns: v.optional(
    v.pipe(
      v.string(),
      v.maxLength(1000),
      v.regex(COLUMNS, 'must be up to 12 paths such as value.id or headers.source'),
    ),
  ),
  limit: LIMIT,
  cursor: v.optional(
    v.pipe(
      v.string(),
      v.check((text) => CURSOR.test(text.split('@', 1)[0]!), 'must be the cursor of an earlier page'),
    ),
  ),
  uncommitted: FLAG,
};
const EXPORT = {
  ...SEARCH,
  format: v.picklist(['jsonl', 'csv']),
  trailer: FLAG,
  limit: v.optional(orDigits(integer(1, MAX_EXPORTED_RECORDS)), MAX_EXPORTED_RECORDS),
};
export const ONE_RECORD = '/topics/:topic/records/:partition/:offset';

/** @throws ConsoleError 400, 403. */
export function decoderOf({ cluster, view, param }: RequestContext, chosen: Decoders = {}): RecordDecoder {
  const { registry, masks, protoFiles } = cluster;
  for (const message of [chosen.keyFormat, chosen.valueFormat].map((choice) => choice?.split(':')[1]))
    if (message !== undefined && !protoFiles?.messages.includes(message))
      throw new ConsoleError(400, `The console knows no message ${message}.`, 'Add its file to protobuf.directory.');
  return new RecordDecoder(new SchemaDecoder(registry, view.clock), masks, param('topic'), chosen, protoFiles);
}

/**
 * Code path: console-search, step 2 — checks the READ permission, finds the offsets to read in each partition, and
 * compiles the CEL filter in a worker thread.
 */
async function buildSearchPlan(
  context: RequestContext,
  query: QueryOf<typeof SEARCH>,
  threads: FilterThreads,
): Promise<SearchPlan> {
  const { from, at, until, limit } = query;
  if (from === 'live' && until !== undefined) throw new ConsoleError(400, 'A live view has no end time.');
  if (from === 'time' && until !== undefined && until < at)
    throw new ConsoleError(400, 'The end time is before the start time.');
  const direction = from === 'newest' ? 'backwards' : from === 'live' ? 'live' : 'forwards';
  const [offsets, topicId] = query.cursor?.split('@') ?? [];
  const cursor = parseCursor(offsets);
  const topic = await describeAuthorized('READ', context.view, context.param('topic'), query.partition);
  if (topicId !== undefined && topicId !== topic.topicId)
    throw new ConsoleError(
      409,
      `The topic ${topic.name} was created again since the previous page.`,
      'Go to the first page.',
    );
  const whole = await listRanges(context.view, topic, from === 'time' ? new Date(at) : 'earliest', !query.uncommitted);

  const ranges = whole.ranges.map((range) => {
    if (from === 'live') return { ...range, from: range.to, to: Number.POSITIVE_INFINITY };
    return remainderOf(
      from === 'offset' ? { ...range, from: Math.max(range.from, at) } : range,
      cursor,
      from === 'newest',
    );
  });
  const gapIn = ({ partition, from }: Range): number => Math.max(0, from - 1 - (cursor.get(partition) ?? from));
  const cel = query.cel ? await CelFilter.compile(query.cel, threads, context.request.signal) : undefined;

  return {
    ...whole,
    topic: topic.name,
    topicId: topic.topicId,
    direction,
    deleted: direction === 'forwards' ? whole.ranges.reduce((sum, range) => sum + gapIn(range), 0) : 0,
    ranges,
    cursor,
    limit,
    columns: query.columns?.split(',') ?? [],
    isUncommitted: query.uncommitted,
    text: query.text ? new TextFilter(query.text) : undefined,
    cel,
    // The end time does not shorten the ranges, because a later offset can have an earlier timestamp.
    period: [from === 'time' ? at : Number.NEGATIVE_INFINITY, until ?? Number.POSITIVE_INFINITY],
  };
}

/**
 * Fetches the record at the partition and offset in the request's path.
 *
 * @throws ConsoleError 404.
 */
export async function fetchRecord(context: RequestContext): Promise<ConsumerRecord> {
  const { view, param, request } = context;
  const partition = Number(param('partition'));
  const offset = Number(param('offset'));
  const topic = await describeAuthorized('READ', view, param('topic'), partition);
  const [range] = (await listRanges(view, topic, 'earliest', false)).ranges;
  await using scanner = new LogScanner(
    view.kafka,
    { ...fetchOptions(false), maxPartitionFetchBytes: 4096 },
    view.clock,
    request.signal,
  );
  if (Number.isInteger(offset) && offset >= range!.from && offset < range!.to)
    for await (const { records } of scanner.read(param('topic'), { partition, from: offset, to: offset + 1 }))
      if (records.length > 0) return records[0]!;
  throw new ConsoleError(
    404,
    `There is no record at offset ${param('offset')}.`,
    'Retention or compaction may have removed it.',
  );
}

/** @throws KafkaError */
export async function markOf(
  { view, request }: RequestContext,
  record: ConsumerRecord,
): Promise<ShownRecord['transaction']> {
  await using marks = new TransactionMarks(view, request.signal);
  return (await marks.of([record])).get(record);
}

const marksFor = ({ view }: RequestContext, { isUncommitted }: SearchPlan, { signal }: LogScanner) =>
  isUncommitted ? new TransactionMarks(view, signal) : undefined;

async function showRecord(context: RequestContext, chosen: Decoders): Promise<ShownRecord> {
  const record = await fetchRecord(context);
  return { ...(await decoderOf(context, chosen).decodeWithBytes(record)), transaction: await markOf(context, record) };
}

/** @throws ConsoleError 403, 404. */
async function storedBytes(context: RequestContext, part: 'key' | 'value'): Promise<Uint8Array> {
  const record = await fetchRecord(context);
  if (decoderOf(context).hidesParts(record))
    throw new ConsoleError(403, 'The stored bytes of this record could show a masked field or a secret.');
  const bytes = record[`${part}Bytes`];
  if (bytes === null) throw new ConsoleError(404, `The ${part} of this record is null.`);
  return bytes;
}

export function recordRoutes({ route, dependencies, jobs }: Api): Route[] {
  const prepare = async (context: RequestContext, query: QueryOf<typeof SEARCH>) =>
    [await buildSearchPlan(context, query, dependencies.filterThreads), decoderOf(context, query)] as const;

  return [
    route('GET /topics/:topic/records', 'Searches records', { query: SEARCH }, async (context, { query }) => {
      // The filters are left out of the audit log, because they may contain personal data.
      const details = { from: query.from, partition: query.partition };
      const [plan, decoder] = await context.read(details, () => prepare(context, query));
      const search = new RecordSearch(plan, decoder);
      return asIs(
        jobs.respond(context, {
          fetchOptions: fetchOptions(!query.uncommitted, query.from === 'live' ? 200 : undefined),
          async run(scanner) {
            await using marks = marksFor(context, plan, scanner);
            await search.run(scanner, marks);
          },
          progress: (hasEnded) => search.progress(hasEnded),
        }),
      );
    }),
    route(
      'GET /topics/:topic/decoders',
      'Lists Protobuf messages',
      { returns: typed<{ messages: string[] }>() },
      async ({ cluster, view, param }) => {
        await describeAuthorized('READ', view, param('topic'));
        return { messages: cluster.protoFiles?.messages ?? [] };
      },
    ),
    route('GET /topics/:topic/export', 'Exports records', { query: EXPORT }, async (context, { query }) => {
      const { from, partition, format } = query;
      if (from === 'live') throw new ConsoleError(400, 'A live view cannot be exported.', 'Choose another start.');
      const [plan, decoder] = await context.read({ format, from, partition }, () => prepare(context, query));
      const fileFormat = FILE_FORMATS[format];
      const file = new RecordExport(plan, decoder, fileFormat);
      const trailer = (): string => (query.trailer ? `{"exported":${file.written.records}}\n` : '');

      async function* scan(scanner: LogScanner): AsyncGenerator<string> {
        let hasFailed = false;
        try {
          await using marks = marksFor(context, plan, scanner);
          yield* file.pieces(scanner, marks);
        } catch (error) {
          hasFailed = true;
          await context.noteFailure(error, { format, ...file.written });
        } finally {
          if (!hasFailed) await context.note({ format, ...file.written });
        }
        yield trailer();
      }
      const response = jobs.stream(
        context,
        fetchOptions(!query.uncommitted),
        scan,
        fileFormat.contentType,
        ({ message }) => fileFormat.incomplete(message) + trailer(),
      );
      const disposition = `attachment; filename="${plan.topic}.${format}"`;
      return asIs({ ...response, headers: { ...response.headers, 'content-disposition': disposition } });
    }),
    route(
      `GET ${ONE_RECORD}`,
      'Shows a record',
      { query: CHOSEN_DECODERS, returns: typed<ShownRecord>() },
      (context, { query }) => context.read(undefined, () => showRecord(context, query)),
    ),
    ...(['key', 'value'] as const).map((part) =>
      route(`GET ${ONE_RECORD}/${part}`, `Downloads the ${part} of a record`, {}, async (context) => {
        const headers = { 'content-type': 'application/octet-stream', 'content-disposition': 'attachment' };
        return asIs({ status: 200, headers, body: await context.read(undefined, () => storedBytes(context, part)) });
      }),
    ),
  ];
}
