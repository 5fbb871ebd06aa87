/** The schema registry as its clients see it: confluent-kafka for Python, franz-go, and two for Node. */
import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { test } from 'node:test';
import { SchemaRegistryServer } from '@skarab/schema-registry';
import { startBroker } from '@skarab/testing';
import { requireThirdParty, runProgram } from '../harness.ts';

const program = join(import.meta.dirname, '..', 'python', 'registry_with_confluent.py');

const EXPECTED = `
register: 1
register protobuf: 2
register with references: 3
register with metadata: 4
register in a context: 1
register incompatible: 409 40901
register invalid: 422 42201
get_schema: "int"
get_schema unknown: 404 40403
get_schema_types: ['JSON', 'PROTOBUF', 'AVRO']
lookup_schema: ['a', 1, 1, 'AVRO', '"int"']
lookup_schema in another context: [':.test:a', 1, 1, 'AVRO', '"string"']
lookup_schema unknown: 404 40403
get_subjects: [':.test:a', 'a', 'c', 'm', 'u']
get_subjects_by_schema_id: ['a']
get_schema_versions: [['a', 1]]
get_latest_version: ['a', 1, 1, 'AVRO', '"int"']
get_latest_with_metadata: ['c', 1, 4, 'AVRO', '"long"']
get_version unknown: 404 40402
get_versions: [1]
get_referenced_by: [3]
get_contexts: ['.', '.test']
test_compatibility: False
test_compatibility_all_versions: True
set_compatibility: {'compatibility': 'FULL'}
get_compatibility: ['FULL', 'BACKWARD']
set_config: {'defaultMetadata': {'properties': {'owner': 'us'}}}
get_config: {'compatibilityLevel': 'FULL'}
delete_config: {'compatibilityLevel': 'FULL'}
get_global_mode: READWRITE
update_mode: READONLY
get_mode: READONLY
register read-only: 422 42205
delete_mode: READONLY
delete_version: 1
delete_subject referenced: 422 42206
delete_subject: [1]
delete_subject permanently: [1]
`;

const EXPECTED_BY_GO = `
create: [go 1 1]
create protobuf: PROTOBUF
create incompatible: 40901
by id: "int"
by unknown id: 40403
latest: 1
lookup: 1
subjects: [go go-message]
set compatibility: FULL
compatibility: FULL
check: false
mode: READWRITE
delete: [1]
delete permanently: [1]
`;

test('confluent-kafka finds every call and error that it knows', async (t) => {
  const software = await requireThirdParty(t, 'python');
  if (software === undefined) return;
  await using broker = await startBroker();
  await using registry = await SchemaRegistryServer.start({ kafka: await broker.client(), port: 0 });
  const { stdout, stderr } = await runProgram(software.python, [program, registry.url], {});
  assert.equal(stdout.trim(), EXPECTED.trim(), stderr);
});

test('franz-go finds every call and error that it knows', async (t) => {
  const software = await requireThirdParty(t, 'go');
  if (software === undefined) return;
  await using broker = await startBroker({ schemaRegistry: true });
  const { stdout, stderr } = await runProgram(software.go('registry'), [broker.schemaRegistryUrl], {});
  assert.equal(stdout.trim(), EXPECTED_BY_GO.trim(), stderr);
});

test('clients for Node read what each other has written', async (t) => {
  const software = await requireThirdParty(t, 'registries');
  if (software === undefined) return;
  const load = createRequire(join(software.registries, 'tests.js'));
  const { SchemaRegistryClient } = load('@confluentinc/schemaregistry/dist/schemaregistry-client');
  const { AvroDeserializer, AvroSerializer } = load('@confluentinc/schemaregistry/dist/serde/avro');
  const { SchemaRegistry, SchemaType } = load('@kafkajs/confluent-schema-registry');
  await using broker = await startBroker({ schemaRegistry: true });
  const confluent = new SchemaRegistryClient({ baseURLs: [broker.schemaRegistryUrl] });
  const kafkajs = new SchemaRegistry({ host: broker.schemaRegistryUrl });
  const schema = '{"type":"record","name":"shop.Order","fields":[{"name":"id","type":"int"}]}';

  assert.equal(await confluent.register('orders-value', { schema, schemaType: 'AVRO' }, false), 1);
  const { id } = await kafkajs.register({ type: SchemaType.AVRO, schema }, { subject: 'orders-value' });
  assert.equal(id, 1);
  const written = await new AvroSerializer(confluent, 'VALUE', { useLatestVersion: true }).serialize('orders', {
    id: 7,
  });
  assert.deepEqual({ ...(await kafkajs.decode(written)) }, { id: 7 });
  const encoded = await kafkajs.encode(1, { id: 8 });
  const read = await new AvroDeserializer(confluent, 'VALUE', {}).deserialize('orders', encoded);
  assert.deepEqual({ ...read }, { id: 8 });
  await assert.rejects(confluent.register('orders-value', { schema: '"int"', schemaType: 'AVRO' }), {
    errorCode: 40901,
  });
});
