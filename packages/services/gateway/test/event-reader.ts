/** Reads server-sent events as a browser does. */
import assert from 'node:assert/strict';

export interface ReceivedEvent {
  readonly id: string;
  readonly type: string;
  readonly data: Readonly<Record<string, unknown>>;
}

export interface EventReader {
  next(): Promise<ReceivedEvent>;
  close(): Promise<void>;
}

export async function eventReader(url: string, headers: Record<string, string> = {}): Promise<EventReader> {
  const response = await fetch(url, { headers: { accept: 'text/event-stream', ...headers } });
  assert.equal(response.status, 200, response.status === 200 ? '' : await response.text());
  const events = eventsIn(response.body!);
  return {
    next: async () => {
      const { value } = await events.next();
      assert.ok(value, 'the stream has ended');
      return value;
    },
    close: async () => {
      await events.return(undefined);
    },
  };
}

async function* eventsIn(body: AsyncIterable<Uint8Array>): AsyncGenerator<ReceivedEvent, undefined> {
  const decoder = new TextDecoder();
  let text = '';
  let id = '';
  for await (const chunk of body) {
    text += decoder.decode(chunk, { stream: true });
    const blocks = text.split('\n\n');
    text = blocks.pop()!;
    for (const block of blocks) {
      const fields = new Map(block.split('\n').map((line) => line.split(/: (.*)/s, 2) as [string, string]));
      id = fields.get('id') ?? id;
      const data = fields.get('data');
      if (data !== undefined) yield { id, type: fields.get('event') ?? 'message', data: JSON.parse(data) };
    }
  }
}
