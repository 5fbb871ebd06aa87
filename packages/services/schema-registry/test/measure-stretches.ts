/**
 * Prints the longest stretch of CPU time without a yield, for schemas of 1 MB: `node measure-stretches.ts [SHAPE…]`.
 */
import { MemoryRegistry } from './memory-registry.ts';

const LENGTH = 1_000_000;

/** Returns as many parts as fit into a request, which escapes quotes. */
function filled(part: (i: number) => string, separator = ''): string {
  const dependencies: string[] = [];
  for (let i = 1, length = 0; length < LENGTH; i++) {
    dependencies.push(part(i));
    length += JSON.stringify(dependencies.at(-1) + separator).length - 2;
  }
  return dependencies.join(separator);
}

const proto = (text: string) => (name: string) => ({
  schemaType: 'PROTOBUF',
  schema: `syntax="proto3";import "confluent/meta.proto";${text}message Last{int32 ${name}=1;}`,
});
const avro = (fields: string) => (name: string) => ({
  schema: `{"type":"record","name":"R","doc":"${name}","fields":[${fields}]}`,
});
const json = (members: string) => (name: string) => ({ schemaType: 'JSON', schema: `{"title":"${name}",${members}}` });
const tenFields = Array.from({ length: 10 }, (_, i) => `  string field_name_${i} = ${i + 1};\n`).join('');

const shapes = {
  usual: proto(filled((i) => `message Message${i} {\n${tenFields}}\n`)),
  fields: proto(`message M{${filled((i) => `M f${i}=${i + 20_000};`)}}`),
  messages: proto(filled((i) => `message M${i}{}`)),
  maps: proto(`message M{${filled((i) => `map<bool,M>f${i}=${i + 20_000};`)}}`),
  oneofs: proto(`message M{${filled((i) => `oneof o${i}{M f${i}=${i + 20_000};}`)}}`),
  symbols: proto(`enum E{${filled((i) => `S${i}=${i - 1};`)}}`),
  options: proto(`message M{${filled((i) => `M f${i}=${i + 20_000}[deprecated=true];`)}}`),
  tags: proto(`message M{${filled((i) => `M f${i}=${i + 20_000}[(confluent.field_meta).tags="a"];`)}}`),
  'avro-fields': avro(filled((i) => `{"name":"f${i}","type":"int"}`, ',')),
  'avro-union': avro(`{"name":"f","type":[${filled((i) => `{"type":"fixed","name":"F${i}","size":1}`, ',')}]}`),
  'json-properties': json(`"properties":{${filled((i) => `"p${i}":{"type":"string"}`, ',')}}`),
  'json-enum': json(`"enum":[${filled(String, ',')}]`),
};

const nowMs = (): number => process.threadCpuUsage().user / 1000;

function measure(registry: MemoryRegistry, request: string, body?: object): string {
  const start = nowMs();
  let [last, longest] = [start, 0];
  registry.onTurn = () => {
    longest = Math.max(longest, nowMs() - last);
    last = nowMs();
  };
  const response = registry.call(request, body);
  registry.onTurn();
  const error = typeof response === 'string' ? ` (${response.slice(0, 5)})` : '';
  return `${Math.round(longest)} of ${Math.round(last - start)} ms${error}`;
}

const chosen = process.argv.slice(2);
for (const [shape, schemaWith] of Object.entries(shapes)) {
  if (chosen.length > 0 && !chosen.includes(shape)) continue;
  const registry = new MemoryRegistry();
  registry.call('PUT /config', { compatibility: 'FULL' });
  console.log(shape, {
    first: measure(registry, 'POST /subjects/s/versions', schemaWith('a')),
    second: measure(registry, 'POST /subjects/s/versions', schemaWith('b')),
    normalized: measure(registry, 'POST /subjects/s/versions?normalize=true', schemaWith('c')),
    serialized: measure(new MemoryRegistry(registry.records), 'GET /schemas/ids/1?format=serialized'),
    findTags: measure(new MemoryRegistry(registry.records), 'GET /schemas/ids/1?findTags=*'),
  });
}
