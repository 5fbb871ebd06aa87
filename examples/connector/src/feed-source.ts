import { defineSource, RetriableError, schemaOf, setting, sleep } from '@skarab/connector';

interface FeedEvent {
  readonly id: number;
  readonly user: string;
  readonly text: string;
}

// Create each schema once. Converters and transforms remember their work for each schema object.
const keySchema = schemaOf.string();
const valueSchema = schemaOf.struct(
  { id: schemaOf.int64(), user: schemaOf.string(), text: schemaOf.string() },
  { name: 'com.example.Event' },
);

/** Requests the events after an ID, oldest first. */
async function eventsAfter(url: string, id: number, signal: AbortSignal): Promise<FeedEvent[]> {
  const deadline = AbortSignal.any([signal, AbortSignal.timeout(30_000)]);
  const response = await fetch(`${url}?after=${id}`, { signal: deadline }).catch((cause) => {
    throw new RetriableError('The feed cannot be reached', { cause });
  });
  if (response.status >= 500) throw new RetriableError(`The feed responded with the status ${response.status}`);
  if (!response.ok) throw new Error(`The feed responded with the status ${response.status}. Check feed.url.`);
  return (await response.json()) as FeedEvent[];
}

export const feedSource = defineSource({
  className: 'com.example.FeedSourceConnector',
  settings: {
    'feed.url': setting.string('The address of the feed.', {
      check: (url) => (URL.canParse(url) ? undefined : 'It must be a URL'),
    }),
    topic: setting.string('The topic that receives the events.'),
    'poll.interval.ms': setting.int('The wait after the feed had no new events.', { default: 1000, min: 1 }),
  },
  // A task that resumes from an offset yields exactly the events after it.
  isExactlyOnce: () => true,
  start: ({ settings, storedOffsets, clock, signal }) => ({
    async *batches() {
      const sourcePartition = { url: settings['feed.url'] };
      const [stored] = await storedOffsets([sourcePartition]);
      let lastId = Number(stored?.['id'] ?? 0);
      while (!signal.aborted) {
        const events = await eventsAfter(settings['feed.url'], lastId, signal);
        yield events.map(({ id, user, text }) => ({
          topic: settings.topic,
          keySchema,
          key: user,
          valueSchema,
          value: { id: BigInt(id), user, text },
          sourcePartition,
          sourceOffset: { id },
        }));
        lastId = events.at(-1)?.id ?? lastId;
        if (events.length === 0) await sleep(clock, settings['poll.interval.ms'], signal);
      }
    },
  }),
});
