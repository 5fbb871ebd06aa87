/** The console, whose only state is its audit log. It must still show the other services, and mask what it masked. */
import assert from 'node:assert/strict';
import { readFile, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { credentials, type Part, type Platform, writeOne } from './platform.ts';
import type { Service } from './service.ts';

export async function startConsole(platform: Platform, registry: Service, worker: Service): Promise<Part> {
  const auditLog = join(platform.directory, 'audit.log');
  const [service] = await platform.startServices('console --config', 1, {
    'bootstrap.servers': platform.cluster.bootstrapServers,
    'schema.registry.url': registry.url,
    'connect.url': worker.url,
    'read.only': 'false',
    'mask.fields': 'console-*:card',
    'audit.log.file': auditLog,
    ...credentials('client.'),
  });
  const api = '/api/clusters/kafka';
  const show = async (path: string): Promise<string> => (await fetch(service!.url + api + path)).text();
  const createTopic = (name: string) =>
    service!.call('POST', `${api}/topics`, { name, partitions: 1 }, { 'x-skarab-confirmed': 'true' });

  await createTopic('console-before');
  await writeOne(platform.kafka, 'console-before', 'key', JSON.stringify({ name: 'Ada', card: 'four-two' }));

  return {
    finish: () => createTopic('console-after'),

    async check() {
      assert.match(await readFile(auditLog, 'utf8'), /console-before.*\n.*console-after/s);
      assert.match(await show('/connectors'), /archive/);
      assert.match(await show('/subjects'), /orders-value/);
      const records = await show('/topics/console-before/records');
      assert.match(records, /Ada/);
      assert.doesNotMatch(records, /four-two/);
    },

    damage: () => truncate(auditLog),
  };
}
