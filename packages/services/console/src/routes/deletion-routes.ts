/** The routes that delete the oldest records of a topic. */
import type { Route } from '@skarab/http';
import { COUNT, integer, object, orDigits } from '@skarab/http/api';
import * as v from 'valibot';
import type { DeletionPreview } from '../api/topics.ts';
import { ConsoleError } from '../host/console-error.ts';
import { describeAuthorized, listRanges } from '../records/ranges.ts';
import { type Api, typed } from './api.ts';

const PREVIEW = {
  before: v.picklist(['time', 'offset', 'end']),
  at: v.optional(orDigits(integer(0, 8e15))),
  partition: v.optional(orDigits(COUNT)),
};
const DELETION = object({ topicId: v.string(), rows: v.array(object({ partition: COUNT, before: integer(0, 8e15) })) });

export function deletionRoutes({ route }: Api): Route[] {
  return [
    route(
      'GET /topics/:topic/deletion-preview',
      'Shows which records would be deleted',
      { query: PREVIEW, returns: typed<DeletionPreview>() },
      async ({ view, param }, { query: { before, at, partition } }) => {
        if (at === undefined && before !== 'end') throw new ConsoleError(400, `A deletion by ${before} needs a value.`);
        const topic = await describeAuthorized('DELETE', view, param('topic'), partition);
        // The ends come first. If no record is as new as the time, none before these ends is.
        const { ranges, unread } = await listRanges(view, topic, 'earliest', false);
        const places = ranges.map(({ partition }) => ({ topic: topic.name, partition, at: new Date(at ?? 0) }));
        const times = before === 'time' ? await view.admin.listOffsets(places) : [];
        const rows = ranges.map(({ partition, from: startOffset, to: endOffset }, index) => {
          const wanted = before === 'offset' ? at! : (times[index]?.offset ?? -1);
          const offset = wanted < 0 ? endOffset : Math.min(endOffset, Math.max(startOffset, wanted));
          return { partition, startOffset, endOffset, before: offset };
        });
        return { topicId: topic.topicId, rows, unread };
      },
    ),
    route(
      'DELETE /topics/:topic/records',
      'Deletes records',
      { body: DELETION },
      async ({ view, param, change }, { body }) => {
        const { topicId, rows } = await body();
        await change(rows, async () => {
          const { name: topic, isInternal } = await describeAuthorized('DELETE', view, param('topic'));
          if (isInternal) throw new ConsoleError(400, `Kafka needs the records of ${topic}.`);
          await view.requireSameTopic(topic, topicId);
          await view.admin.deleteRecords(rows.map((row) => ({ topic, ...row })));
        });
      },
    ),
  ];
}
