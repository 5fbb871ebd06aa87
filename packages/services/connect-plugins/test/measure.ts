/**
 * Prints the CPU time that the converters take for Debezium's envelope:
 * `node packages/services/connect-plugins/test/measure.ts`. It repeats one value, which flatters the writer of JSON;
 * `npm run bench -- --connect` has real rows.
 */
import { avroEncoder } from '../src/avro.ts';
import { converterOf } from './comparison/run-case.ts';
import { envelope } from './envelope.ts';

const [RECORDS, RUNS] = [10_000, 5];

function measure(name: string, work: () => unknown): void {
  const runs = Array.from({ length: RUNS }, () => {
    const before = process.cpuUsage();
    for (let count = 0; count < RECORDS; count++) work();
    const { user, system } = process.cpuUsage(before);
    return (user + system) / RECORDS;
  });
  console.log(`${name}: ${runs.sort((one, other) => one - other)[RUNS >> 1]!.toFixed(1)} µs`);
}

for (const hasSchemas of ['true', 'false']) {
  const converter = converterOf(['json.JsonConverter', { 'schemas.enable': hasSchemas }]);
  const encode = (): Uint8Array => {
    const encoded = converter.encode('t', envelope)!;
    return typeof encoded === 'string' ? Buffer.from(encoded) : encoded;
  };
  const bytes = encode();
  measure(`JSON of ${bytes.length} bytes, written`, encode);
  measure(`JSON of ${bytes.length} bytes, read`, () => converter.decode('t', bytes));
}
const { encode } = avroEncoder(envelope.schema);
measure('Avro, written', () => encode(envelope.value));
