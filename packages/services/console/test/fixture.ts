/** One broker and one writable console for all tests of a file. */
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after } from 'node:test';
import { SchemaRegistry } from '@skarab/serde';
import { startBroker } from '@skarab/testing';
import { startConsole, Visitor } from './visitor.ts';

/** Call this at the top level of a test file. `config` is for the broker. All is closed after the last test. */
export async function startFixture(
  properties: Readonly<Record<string, string>>,
  config: Readonly<Record<string, string | number>> = {},
) {
  const stack = new AsyncDisposableStack();
  after(() => stack.disposeAsync());
  const auditFile = join(stack.use(mkdtempDisposableSync(join(tmpdir(), 'console-'))).path, 'audit.jsonl');
  const broker = stack.use(await startBroker({ schemaRegistry: true, config: { 'log.retention.ms': -1, ...config } }));
  const kafka = await broker.client();
  const common = { 'read.only': 'false', 'schema.registry.url': broker.schemaRegistryUrl, 'audit.log.file': auditFile };
  const server = stack.use(await startConsole(broker.bootstrapServers, { ...common, ...properties }));
  return {
    broker,
    kafka,
    admin: stack.use(kafka.admin()),
    producer: stack.use(kafka.producer()),
    registry: new SchemaRegistry({ url: broker.schemaRegistryUrl }),
    server,
    visitor: new Visitor(server),
    readAuditLog: (): string => readFileSync(auditFile, 'utf8'),
  };
}
