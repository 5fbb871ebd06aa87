/** The routes that preview and run the redrive of a dead letter queue (DLQ). */
import type { Route } from '@skarab/http';
import { asIs, COUNT, maybe, object } from '@skarab/http/api';
import * as v from 'valibot';
import type { RedriveRequest } from '../api/redrive.ts';
import { CURSOR } from '../core/record-page.ts';
import { ConsoleError } from '../host/console-error.ts';
import { describeAuthorized, fetchOptions } from '../records/ranges.ts';
import { MAX_TARGETS, Redrive } from '../redrive/redrive.ts';
import type { Api, RequestContext } from './api.ts';
import type { Job } from './jobs.ts';
import { decoderOf } from './record-routes.ts';

const PLACES = v.pipe(v.array(v.pipe(v.string(), v.regex(/^\d{1,9}-\d{1,16}$/))), v.maxLength(1000));
const GROUP = object({ topic: v.string(), reason: v.nullable(v.string()), isSelected: v.boolean() });
const PREVIEW = {
  to: v.optional(v.string()),
  records: v.optional(
    v.pipe(
      v.string(),
      v.transform((text) => text.split(',')),
      PLACES,
    ),
  ),
};
const RUN = object({
  to: maybe(v.string()),
  targets: maybe(v.pipe(v.array(object({ topic: v.string(), count: COUNT })), v.maxLength(MAX_TARGETS))),
  records: maybe(PLACES),
  groups: maybe(v.pipe(v.array(GROUP), v.maxLength(1000))),
  until: maybe(v.pipe(v.string(), v.regex(CURSOR))),
});

function redriveOf(context: RequestContext, request: RedriveRequest): Redrive {
  const { view, cluster, param } = context;
  return new Redrive({ view, masks: cluster.masks, decoder: decoderOf(context), topic: param('topic') }, request);
}

export function redriveRoutes({ route, jobs }: Api): Route[] {
  /** The DLQs that this console is redriving, as `CLUSTER TOPIC`. A second run would abort the first's transaction. */
  const running = new Set<string>();

  const runAlone = async ({ cluster, param }: RequestContext, run: () => Promise<void>): Promise<void> => {
    const name = `${cluster.name} ${param('topic')}`;
    if (running.has(name))
      throw new ConsoleError(409, 'These dead letters are already being sent back.', 'Wait until that has ended.');
    running.add(name);
    await run().finally(() => running.delete(name));
  };

  const respond = (context: RequestContext, redrive: Redrive, run: Job['run']) => {
    const progress = (hasEnded: boolean) => ({ type: hasEnded ? 'end' : 'progress', ...redrive.progress });
    return asIs(jobs.respond(context, { fetchOptions: fetchOptions(true), run, progress }));
  };

  return [
    route(
      'GET /topics/:topic/redrive',
      'Previews where dead letters would go',
      { query: PREVIEW },
      async (context, { query }) => {
        const redrive = redriveOf(context, query);
        await describeAuthorized('READ', context.view, context.param('topic')).catch(context.noteFailure);
        return respond(context, redrive, (scanner) => context.read(undefined, () => redrive.preview(scanner)));
      },
    ),
    route('POST /topics/:topic/redrive', 'Sends dead letters back', { body: RUN }, async (context, { body }) => {
      const request = await body();
      const { to, targets, records, until } = request;
      const redrive = redriveOf(context, request);
      // `details` is a function, so it is evaluated for each audit entry. The first entry shows what the user has
      // confirmed. The second entry also shows what was sent. Reasons are left out, because they may quote records.
      const details = () => {
        const { targets: sent, rejectedCount: rejected } = redrive.progress;
        return { to, confirmed: targets, records, until, sent, rejected };
      };
      return respond(context, redrive, (scanner) =>
        context.change(details, () => runAlone(context, () => redrive.run(scanner))),
      );
    }),
  ];
}
