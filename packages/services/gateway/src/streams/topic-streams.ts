/**
 * Opens streams of topics. Streams with the same topic and credentials share one consumer.
 */
import { checkVersionPrefix } from '@skarab/base';
import type { Admin } from '@skarab/client';
import { type Caller, HttpError } from '@skarab/http';
import type { CallerClient } from '@skarab/service/callers';
import type { GatewayContext } from '../context/gateway-context.ts';
import { StreamRecords } from '../records/stream-record.ts';
import { LogReader } from './log-reader.ts';
import { type Positions, positionsFromText } from './positions.ts';
import { StreamCursor } from './stream-cursor.ts';
import { TopicTailer } from './topic-tailer.ts';

export interface OpenStream {
  readonly cursor: StreamCursor;
  /** Releases the stream. If its cursor is waiting for records, the wait ends. Further calls have no effect. */
  close(): void;
}

interface SharedTailer {
  readonly opening: Promise<TopicTailer>;
  streams: number;
}

/** How long the shared consumer stays open after its last stream has ended, in case a client reconnects. */
const LINGER_MS = 5000;

export class TopicStreams {
  readonly #context: GatewayContext;
  readonly #records: StreamRecords;
  readonly #reader: LogReader;
  readonly #tailers = new Map<CallerClient, Map<string, SharedTailer>>();
  #isClosed = false;

  constructor(context: GatewayContext) {
    this.#context = context;
    this.#records = new StreamRecords(context.topicSchemas);
    this.#reader = new LogReader(this.#records, context.clock);
  }

  /**
   * Opens a stream. `from` is `earliest`, `latest`, a time, or an event ID.
   *
   * @throws HttpError 400.
   * @throws AdminError
   */
  async open(caller: Caller, topic: string, from: string): Promise<OpenStream> {
    const client = this.#context.clients.of(caller);
    const start = await resolveStart(client.admin(), topic, from);
    const shared = this.#share(caller, client, topic);
    shared.streams++;

    try {
      const tailer = await shared.opening;
      const cursor = new StreamCursor({ topic, kafka: client.kafka, tailer, reader: this.#reader }, start);
      let isOpen = true;
      const close = (): void => {
        if (isOpen) this.#leave(client, topic, shared);
        isOpen = false;
        cursor.wake();
      };
      return { cursor, close };
    } catch (error) {
      this.#leave(client, topic, shared);
      throw error;
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    const all = [...this.#tailers.values()].flatMap((topics) => [...topics.values()]);
    this.#tailers.clear();
    await Promise.all(all.map(closeTailer));
  }

  #share(caller: Caller, client: CallerClient, topic: string): SharedTailer {
    if (this.#isClosed) throw new HttpError(503, 'the gateway is stopping');
    const { clients, clock } = this.#context;
    const topics = this.#tailers.get(client) ?? new Map<string, SharedTailer>();
    this.#tailers.set(client, topics);
    const known = topics.get(topic);
    if (known !== undefined) return known;

    // After a failure, forget this shared consumer. New streams then open a new one, while the current streams end with
    // the error.
    const onFailed = (): void => this.#forget(client, topic, shared);
    const opening = TopicTailer.open({
      topic,
      kafka: client.kafka,
      records: this.#records,
      clock,
      onFailed,
      // Look the client up on each call. That also keeps the client from being closed as idle.
      admin: () => clients.of(caller).admin(),
    });
    opening.catch(onFailed);

    const shared: SharedTailer = { opening, streams: 0 };
    topics.set(topic, shared);
    return shared;
  }

  #leave(client: CallerClient, topic: string, shared: SharedTailer): void {
    if (--shared.streams > 0) return;
    this.#context.clock.after(LINGER_MS, () => {
      if (shared.streams > 0) return;
      this.#forget(client, topic, shared);
      void closeTailer(shared);
    });
  }

  #forget(client: CallerClient, topic: string, shared: SharedTailer): void {
    const topics = this.#tailers.get(client);
    if (topics?.get(topic) !== shared) return;
    topics.delete(topic);
    if (topics.size === 0) this.#tailers.delete(client);
  }
}

async function closeTailer({ opening }: SharedTailer): Promise<void> {
  const tailer = await opening.catch(() => undefined);
  await tailer?.close();
}

async function resolveStart(admin: Admin, topic: string, from: string): Promise<Positions> {
  checkVersionPrefix('gateway-cursor', from, 'the event ID');
  const given = positionsFromText(from);
  const { partitions } = await admin.describeTopics(topic);
  const list = (at: Date | 'earliest' | 'latest') =>
    admin.listOffsets(
      partitions.map(({ partition }) => ({ topic, partition, at })),
      { isolationLevel: 'read_committed' },
    );

  const ends = (await list('latest')).map(({ offset }) => offset);
  // An offset beyond the end belongs to an earlier topic with this name, so the stream starts from the beginning.
  if (given !== undefined) return ends.map((end, partition) => (given[partition]! <= end ? given[partition]! : 0));
  if (from === 'latest') return ends;
  if (from === 'earliest') return ends.map(() => 0);

  const time = new Date(from);
  if (Number.isNaN(time.getTime()))
    throw new HttpError(
      400,
      `from=${from} must be earliest, latest, a time such as 2026-01-31T12:00:00Z, or an event ID`,
    );

  // Clamp the time to 0, because negative timestamps have special meanings in Kafka's protocol. No record is older than
  // that anyway.
  const found = await list(new Date(Math.max(0, time.getTime())));
  return ends.map((end, partition) => (found[partition]!.offset < 0 ? end : found[partition]!.offset));
}
