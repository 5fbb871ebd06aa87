/**
 * Records how an empty registry responds to one part of the script, and what it writes:
 * `node record.ts PART URL BOOTSTRAP_SERVER TOPIC`.
 */
import { writeFileSync } from 'node:fs';
import { Kafka, text } from '@skarab/client';
import { script } from './script.ts';

const [part = '', url = 'http://127.0.0.1:8081', bootstrapServers = '127.0.0.1:9092', topic = '_schemas'] =
  process.argv.slice(2);

async function send(request: string, body?: object): Promise<unknown[]> {
  const [method = '', path = ''] = request.split(' ');
  const headers = { 'content-type': 'application/vnd.schemaregistry.v1+json' };
  const response = await fetch(`${url}${path}`, { method, headers, ...(body && { body: JSON.stringify(body) }) });
  const content = await response.text();
  const isRaw = content === '' || (response.ok && /\/schema(\?|$)/.test(path));
  return [request, response.status, isRaw ? content : JSON.parse(content)];
}

async function readTopic(): Promise<unknown[]> {
  await using consumer = new Kafka({ bootstrapServers }).consumer({ key: text, value: text });
  consumer.assign([{ topic, partition: 0, offset: 0 }]);
  const [end] = await consumer.offsetsAt('latest');
  const found: unknown[] = [];
  for await (const { records } of consumer.batches()) {
    found.push(...records.filter(({ key }) => !key?.includes('"NOOP"')).map(({ key, value }) => [key, value]));
    if (records.at(-1)?.offset === end!.offset - 1) break;
  }
  return found;
}

function save(name: string, lines: readonly unknown[]): void {
  writeFileSync(
    new URL(`recorded/${name}.jsonl`, import.meta.url),
    lines.map((line) => `${JSON.stringify(line)}\n`).join(''),
  );
}

const responses: unknown[] = [];
for (const [request, body] of script[part]!) responses.push(await send(request, body));
save(`${part}-responses`, responses);
save(`${part}-records`, await readTopic());
