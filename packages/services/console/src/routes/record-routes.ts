/** The routes that search and show records. */
import type { ConsumerRecord, OffsetSpec } from '@skarab/client';
import type { Route } from '@skarab/http';
import { asIs, COUNT, integer, orDigits, type QueryOf } from '@skarab/http/api';
import * as v from 'valibot';
import type { ShownRecord } from '../api/records.ts';
import { CURSOR, parseCursor, type Range, remainderOf } from '../core/record-page.ts';
import { CelFilter } from '../filter/cel-filter.ts';
import type { FilterThreads } from '../filter/filter-threads.ts';
import { ConsoleError } from '../host/console-error.ts';
import { LogScanner } from '../records/log-scanner.ts';
import { RecordDecoder } from '../records/record-decoder.ts';
import { RecordSearch, type SearchPlan } from '../records/record-search.ts';
import { type Api, FLAG, PAGE_QUERY, type RequestContext, typed } from './api.ts';

const FILTER = v.optional(v.pipe(v.string(), v.maxLength(500)));
const SEARCH = {
  from: v.optional(v.picklist(['newest', 'oldest', 'offset', 'time', 'live']), 'newest'),
  at: v.optional(orDigits(integer(0, 8e15)), 0),
  partition: v.optional(orDigits(COUNT)),
  text: FILTER,
  cel: FILTER,
  limit: PAGE_QUERY.limit,
  cursor: v.optional(v.pipe(v.string(), v.regex(CURSOR))),
  uncommitted: FLAG,
};
export const ONE_RECORD = '/topics/:topic/records/:partition/:offset';

export const fetchOptions = (isCommitted: boolean, fetchMaxWaitMs = 5) =>
  ({
    isolationLevel: isCommitted ? 'read_committed' : 'read_uncommitted',
    fetchMaxWaitMs,
    fetchMaxBytes: 8 << 20,
  }) as const;

/**
 * Checks the user's permission on the topic, and returns the chosen partition, or all of them.
 *
 * @throws ConsoleError 403, 404.
 * @throws KafkaError
 */
export async function describeAuthorized(
  operation: 'READ' | 'WRITE',
  { view, param }: RequestContext,
  partition: number | undefined,
) {
  const { name, partitions, authorizedOperations } = await view.topic(param('topic'));
  if (!authorizedOperations?.includes(operation))
    throw new ConsoleError(
      403,
      `This needs the ${operation} permission on the topic ${name}.`,
      'Ask the cluster administrators for an ACL.',
    );
  const chosen = partitions.filter((one) => one.partition === (partition ?? one.partition));
  if (chosen.length === 0)
    throw new ConsoleError(404, `The topic ${name} has only the partitions 0 to ${partitions.length - 1}.`);
  return chosen;
}

/**
 * Resolves with each partition's offset range from `start` to its end.
 *
 * A search must never omit records silently. So this fails if a partition is offline. Offsets that open transactions
 * hide are counted in `withheld`.
 */
export async function listRanges(
  context: RequestContext,
  start: OffsetSpec,
  isCommitted: boolean,
  partition?: number,
): Promise<(Range & { readonly withheld: number })[]> {
  const topic = context.param('topic');
  const chosen = await describeAuthorized('READ', context, partition);
  const offline = chosen.filter(({ leader }) => leader === null).map((one) => one.partition);
  if (offline.length > 0)
    throw new ConsoleError(
      503,
      `These partitions of ${topic} have no leader: ${offline.slice(0, 20).join(', ')}.`,
      'Choose another partition.',
    );

  const listed = (at: OffsetSpec, isStable: boolean) =>
    context.view.admin.listOffsets(
      chosen.map(({ partition }) => ({ topic, partition, at })),
      { isolationLevel: fetchOptions(isStable).isolationLevel },
    );

  const [starts, highs] = await Promise.all([listed(start, isCommitted), listed('latest', false)]);
  // Read the last stable offsets after the high watermarks. In the opposite order, a record that arrives between the
  // two requests would seem to be withheld.
  const ends = isCommitted ? await listed('latest', true) : highs;
  return ends.map(({ partition, offset: to }, index) => ({
    partition,
    from: starts[index]!.offset < 0 ? to : starts[index]!.offset,
    to,
    withheld: Math.max(0, highs[index]!.offset - to),
  }));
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
  const { from, at, limit } = query;
  const direction = from === 'newest' ? 'backwards' : from === 'live' ? 'live' : 'forwards';
  const cursor = parseCursor(query.cursor);
  const whole = await listRanges(
    context,
    from === 'time' ? new Date(at) : 'earliest',
    !query.uncommitted,
    query.partition,
  );

  const ranges = whole.map((range) => {
    if (from === 'live') return { ...range, from: range.to, to: Number.POSITIVE_INFINITY };
    return remainderOf(
      from === 'offset' ? { ...range, from: Math.max(range.from, at) } : range,
      cursor,
      from === 'newest',
    );
  });
  const cel = query.cel ? await CelFilter.compile(query.cel, threads, context.request.signal) : undefined;
  const withheld = whole.reduce((sum, range) => sum + range.withheld, 0);

  return {
    topic: context.param('topic'),
    direction,
    ranges,
    withheld,
    cursor,
    limit,
    text: query.text || undefined,
    cel,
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
  const [range] = await listRanges(context, 'earliest', false, partition);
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
  const decoderOf = ({ cluster, param }: RequestContext) =>
    new RecordDecoder(cluster.registry, cluster.masks.of(param('topic')));

  return [
    route('GET /topics/:topic/records', 'Searches records', { query: SEARCH }, async (context, { query }) => {
      const search = new RecordSearch(
        await buildSearchPlan(context, query, dependencies.filterThreads),
        decoderOf(context),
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
    route(`GET ${ONE_RECORD}`, 'Shows a record', { returns: typed<ShownRecord>() }, async (context) => {
      const record = await fetchRecord(context);
      await context.note();
      return decoderOf(context).decodeWithBytes(record);
    }),
  ];
}
