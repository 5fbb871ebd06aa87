/** The routes that search, export and show records. */

import type { ConsumerRecord } from '@skarab/client';
import type { Route } from '@skarab/http';
import { asIs, COUNT, integer, orDigits, type QueryOf } from '@skarab/http/api';
import * as v from 'valibot';
import type { DecoderChoice, Decoders, ShownRecord } from '../api/records.ts';
import { COLUMNS } from '../core/columns.ts';
import { DECODERS } from '../core/decoders/decoders.ts';
import { FILE_FORMATS } from '../core/export-formats.ts';
import { CURSOR, parseCursor, remainderOf } from '../core/record-page.ts';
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
  cursor: v.optional(v.pipe(v.string(), v.regex(CURSOR))),
  uncommitted: FLAG,
};
const EXPORT = {
  ...SEARCH,
  format: v.picklist(['jsonl', 'csv']),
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
  const cursor = parseCursor(query.cursor);
  const topic = await describeAuthorized('READ', context.view, context.param('topic'), query.partition);
  const whole = await listRanges(context.view, topic, from === 'time' ? new Date(at) : 'earliest', !query.uncommitted);

  const ranges = whole.ranges.map((range) => {
    if (from === 'live') return { ...range, from: range.to, to: Number.POSITIVE_INFINITY };
    return remainderOf(
      from === 'offset' ? { ...range, from: Math.max(range.from, at) } : range,
      cursor,
      from === 'newest',
    );
  });
  const cel = query.cel ? await CelFilter.compile(query.cel, threads, context.request.signal) : undefined;

  return {
    ...whole,
    topic: topic.name,
    direction,
    ranges,
    cursor,
    limit,
    columns: query.columns?.split(',') ?? [],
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
  const [partition, offset] = [Number(param('partition')), Number(param('offset'))];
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

export function recordRoutes({ route, dependencies, jobs }: Api): Route[] {
  return [
    route('GET /topics/:topic/records', 'Searches records', { query: SEARCH }, async (context, { query }) => {
      const search = new RecordSearch(
        await buildSearchPlan(context, query, dependencies.filterThreads),
        decoderOf(context, query),
      );
      // The filters are left out of the audit log, because they may contain personal data.
      await context.note({ from: query.from, partition: query.partition });
      const options = fetchOptions(!query.uncommitted, query.from === 'live' ? 200 : undefined);
      return asIs(
        jobs.respond(context, {
          fetchOptions: options,
          run: (scanner) => search.run(scanner),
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
      const plan = await buildSearchPlan(context, query, dependencies.filterThreads);
      const fileFormat = FILE_FORMATS[format];
      const file = new RecordExport(plan, decoderOf(context, query), fileFormat);
      await context.note({ format, from, partition });

      async function* scan(scanner: LogScanner): AsyncGenerator<string> {
        try {
          yield* file.pieces(scanner);
        } finally {
          await context.note({ format, ...file.written });
        }
      }
      const response = jobs.stream(
        context,
        fetchOptions(!query.uncommitted),
        scan,
        fileFormat.contentType,
        ({ message }) => fileFormat.incomplete(message),
      );
      const disposition = `attachment; filename="${plan.topic}.${format}"`;
      return asIs({ ...response, headers: { ...response.headers, 'content-disposition': disposition } });
    }),
    route(
      `GET ${ONE_RECORD}`,
      'Shows a record',
      { query: CHOSEN_DECODERS, returns: typed<ShownRecord>() },
      async (context, { query }) => {
        const record = await fetchRecord(context);
        await context.note();
        return decoderOf(context, query).decodeWithBytes(record);
      },
    ),
  ];
}
