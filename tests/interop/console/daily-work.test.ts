/** Does the daily work of an engineer in Chromium: searches, exports, redrives, sorts, deletes and changes. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Kafka } from '@skarab/client';
import { chromium } from 'playwright-core';
import { buildPage } from '../../../tools/build/page.ts';
import { until } from '../../harness/eventually.ts';
import { requireThirdParty, scratchDirectory, testOnBoth } from '../harness.ts';
import { LONGEST, openShop, SECURED } from './shop.ts';
import { Visitor, WIDE } from './visitor.ts';

const COMMITTED = { isolationLevel: 'read_committed' } as const;

interface Scene {
  readonly kafka: Kafka;
  readonly directory: string;
  open(path: string): Promise<unknown>;
}

async function search(user: Visitor, entries: Record<string, string>): Promise<void> {
  await user.enter(entries, user.page.locator('form.search'));
  await user.press('Search');
}

const changes = (user: Visitor, kind: 'ins' | 'del', text: string) =>
  user.dialog.locator(`.changes ${kind}`, { hasText: text }).waitFor();

const STEPS: Record<string, (user: Visitor, scene: Scene) => Promise<void>> = {
  async 'escaped text is found, shown and marked, and fields become columns'(user, { kafka, open }) {
    await using producer = kafka.producer();
    const value = `{"id": ${LONGEST}, "note": "${'long '.repeat(30)}", "customer": {"name": "M\\u00fcller"}}`;
    await producer.send({ topic: 'orders', key: '=cmd()', value });
    await open('topics/orders');
    await user.sees('50 records shown');
    await user.inspect('records-list');
    await search(user, { Contains: 'Müller' });
    await user.row('=cmd()').locator('mark', { hasText: 'Müller' }).waitFor();

    await user.page.getByText('More options').click();
    await search(user, { Contains: '', Columns: 'value.customer.name, value.id' });
    await user.row('=cmd()').getByRole('cell', { name: 'Müller', exact: true }).waitFor();
    await search(user, { 'Until local time': '2020-01-01T00:00' });
    await user.sees('No record was found.');
    await search(user, { 'Until local time': '', Contains: 'l' });
    await user.row('=cmd()').waitFor();
    await user.inspect('records-options');
  },

  async 'all matches are exported, and an incomplete export says so'(user) {
    const save = async (format: string): Promise<string> => {
      const [download] = await Promise.all([
        user.page.waitForEvent('download'),
        user.enter({ Export: format }, user.page),
      ]);
      return readFileSync(await download.path(), 'utf8');
    };
    await search(user, { Contains: '' });
    await user.page.waitForURL((url) => !url.hash.includes('text='));
    await user.sees('50 records shown');
    assert.equal((await save('jsonl')).trimEnd().split('\n').length, 61);
    assert.match(await save('csv'), new RegExp(`"'=cmd\\(\\)".*"Müller",${LONGEST}\r\n`));
    await search(user, { 'CEL filter': 'value.amount > 500' });
    await user.sees('The filter failed for 1 record');
    await save('csv');
    await user.sees('The export is incomplete. The filter failed');
  },

  async 'a chosen decoder applies to the list and to the record'(user, { kafka, open }) {
    await using producer = kafka.producer();
    await producer.send({ topic: 'exact', value: Buffer.from('08071203746561', 'hex') });
    await open('topics/exact?uncommitted=true');
    await user.row('08071203746561').waitFor();
    await search(user, { 'Value decoder': 'protobuf' });
    await user.row('{"1":7,"2":"tea"}').click();
    await user.sees('"2": "tea"');
  },

  async 'dead letters are sent back by record and by reason, past one that is rejected'(user, { kafka, open }) {
    await using admin = kafka.admin();
    await using producer = kafka.producer();
    await admin.createTopics([
      { name: 'invoices', partitions: 3, configs: { 'max.message.bytes': 10_000 } },
      { name: 'invoices-dlq', partitions: 1 },
    ]);
    const reasons = ['The tax office is down', 'Invoice 17 has no amount'];
    for (const [index, value] of ['a', 'b', 'c', 'd', 'e'.repeat(20_000), 'f'].entries()) {
      const origin = { topic: 'invoices', partition: '2', 'exception.message': reasons[index % 2]! };
      const headers = Object.entries(origin).map(([name, text]) => [`__connect.errors.${name}`, text] as const);
      await producer.send({ topic: 'invoices-dlq', key: `invoice-${index}`, value, headers });
    }

    await open('topics/invoices-dlq');
    const all = user.page.getByRole('checkbox', { name: 'Select all' });
    await all.check();
    await user.sees('Send 6 back');
    await all.uncheck();
    await user.row('invoice-1').getByRole('checkbox').check();
    await user.press('Send 1 back');
    await user.sees('1 record to invoices');
    await user.confirm();
    await user.press('Send back');
    await user.sees('5 records to invoices');
    await user.dialog.getByRole('checkbox', { name: 'has no amount' }).uncheck();
    await user.sees('3 records to invoices');
    await user.inspect('redrive');
    await user.press('Send back', user.dialog);
    await user.sees('Sent 2 records back. 1 record could not be sent.');
    await user.sees('Partition 0, offset 4');
    await user.sees('left out: 3 records');
    await user.inspect('redrive-rejected');
    await user.press('Cancel');

    await open('topics/invoices?from=oldest&partition=2&uncommitted=true');
    await user.sees('3 records shown');
    assert.deepEqual(await user.page.locator('td.value').allTextContents(), ['b', 'a', 'c']);
  },

  async 'the largest topic is found by sorting, and its records are deleted'(user, { open }) {
    await open('topics');
    await user.press('Size');
    await user.page.locator('tbody tr:first-child', { hasText: 'large' }).waitFor();
    await user.inspect('sorted');
    await user.follow('large');
    await user.press('Delete records');
    await user.enter({ Delete: 'end', 'Type the topic’s name': 'large' });
    await user.sees('in 1 partition');
    await user.inspect('delete-records');
    await user.confirm();
    await user.sees('This topic has no records to show.');
  },

  async 'a configuration shows its difference first, and takes a unit'(user, { open }) {
    await open('topics/large/configuration?search=retention.ms');
    await user.press('Change', user.row(/^retention\.ms/));
    await user.enter({ Value: '2 h' });
    await changes(user, 'ins', 'retention.ms=7200000 (2 h)');
    await user.confirm();
    await user.row('7200000').waitFor();
  },

  async 'a schema is registered after a check, and a record links to it'(user, { open }) {
    const schemaWith = (field: object) =>
      JSON.stringify({ type: 'record', name: 'Payment', fields: [{ name: 'id', type: 'long' }, field] });
    await open('topics/payments');
    await user.follow('payments-value');
    await user.press('Register version');
    await user.enter({ Schema: schemaWith({ name: 'payer', type: 'string' }) });
    await user.sees('The check has failed.');
    await user.enter({ Schema: schemaWith({ name: 'payer', type: 'string', default: '' }) });
    await user.sees('The schema is compatible.');
    await changes(user, 'ins', 'payer');
    await user.inspect('register');
    await user.confirm();
    await user.page.waitForURL(/version=3/);

    await user.follow('payments');
    await user.press('Produce');
    await user.press('Fill in an example');
    await user.confirm();
    await user.row('{"id":0,"payer":""}').click();
    await user.follow('payments-value, version 3');
    await open('schemas');
    await user.change('Register schema', { Subject: 'notes-key', Schema: '"string"' });
    await user.page.waitForURL(/notes-key\?version=1/);
  },

  async 'a connector is pasted as JSON, and a change alters only what its difference shows'(user, { directory, open }) {
    const config = {
      'connector.class': 'org.apache.kafka.connect.file.FileStreamSinkConnector',
      'value.converter': 'org.apache.kafka.connect.storage.StringConverter',
      'key.converter': 'org.apache.kafka.connect.storage.StringConverter',
      'tasks.max': 1,
      topics: 'orders',
      file: join(directory, 'copy'),
      separator: 'a\r\nb',
    };
    await open('connectors');
    await user.press('Create connector');
    await user.press('Edit as JSON');
    await user.enter({ JSON: JSON.stringify({ name: 'copy', config }) });
    await user.confirm();
    await user.follow('copy');
    await user.row(/Task 0\s*Running/).waitFor();
    await user.change('Restart task');
    await user.change('Restart');

    await user.press('Change settings');
    await user.enter({ 'tasks.max': '2' });
    await changes(user, 'ins', 'tasks.max=2');
    assert.equal(await user.dialog.locator('.changes').textContent(), '- tasks.max=1\n+ tasks.max=2\n');
    await user.inspect('connector-change');
    await user.confirm();
    await user.row('Task 1').waitFor();
    const url = new URL('api/clusters/shop/connectors/copy', user.page.url()).href;
    const stored = (await (await user.page.request.get(url)).json()).config;
    assert.deepEqual(stored, { ...config, name: 'copy', 'tasks.max': '2' });

    const headers = { 'x-skarab-confirmed': 'true' };
    const stale = { config: stored, former: { ...stored, 'tasks.max': '1' } };
    assert.equal((await user.page.request.put(url, { headers, data: stale })).status(), 409);
    assert.equal((await user.page.request.post(url, { headers, data: { config: stored } })).status(), 409);
  },

  async 'a connector, its group and its topic link to each other'(user) {
    await user.row('kafka_offset').first().waitFor();
    await user.inspect('connector-links');
    await user.follow('connect-copy', 'copy', 'orders', 'copy');
    await user.change('Stop');
  },

  async 'the form offers the choices of a setting, and hides no choice as a secret'(user) {
    await user.follow('Connectors');
    await user.change('Create connector', {
      Name: 'hook',
      Plugin: 'io.aiven.kafka.connect.http.HttpSinkConnector',
      'Further settings':
        'topics=large\nhttp.url=http://127.0.0.1:1\nhttp.authorization.type=static\nhttp.headers.authorization=hunter2',
    });
    await user.follow('hook');
    await user.row(/http.authorization.type\s*static/).waitFor();
    await user.press('Change settings');
    await user.dialog.getByRole('option', { name: 'oauth2' }).waitFor({ state: 'attached' });
    await user.enter({ 'http.headers.authorization': 'hunter3' });
    await changes(user, 'ins', '[new secret]');
    assert.doesNotMatch((await user.page.locator('main').textContent())!, /hunter|`/);
    await user.confirm();
  },

  async 'a record is not produced in a guessed format while the registry is down'(user, { open }) {
    await user.page.route('**/examples', (route) => route.fulfill({ status: 502, json: { message: 'It is down.' } }));
    await open('topics/invoices');
    await user.press('Produce');
    await user.enter({ Value: '{}' });
    await user.press('Produce', user.dialog);
    await user.sees('It is not known whether invoices-value has a schema');
    await user.press('Cancel');
    await user.page.unroute('**/examples');
  },

  async 'every column of every list sorts'(user, { open }) {
    await open('security');
    await user.change('Create ACL', { Principal: 'User:bob', Name: 'orders' });
    await user.follow('Users');
    await user.change('Create user', { Name: 'eve', Password: 'secret' });
    await user.follow('Quotas');
    await user.change('Create quota', { User: 'eve', Produce: '1024' });
    const sent = user.page.waitForRequest((request) => request.method() === 'PUT');
    await user.change('Change', { Consume: '2048' });
    assert.deepEqual((await sent).postDataJSON().quotas, { consumer_byte_rate: 2048 });

    const paths =
      'topics topics/orders topics/orders/partitions topics/orders/groups groups groups/billing schemas connectors connectors/hook brokers brokers/1 security security/users security/quotas';
    for (const path of paths.split(' ')) {
      await open(path);
      await user.page.locator('th button').first().waitFor();
      for (const header of await user.page.locator('th:not(.actions, .select)').all()) {
        await header.getByRole('button').dispatchEvent('click');
        await header.and(user.page.locator('[aria-sort]')).waitFor();
      }
      assert.deepEqual(await user.page.getByRole('alert').allTextContents(), [], path);
    }
  },

  async 'the offsets of one topic are deleted after their difference'(user, { open }) {
    await open('groups/billing');
    await user.press('Delete offsets');
    await changes(user, 'del', 'orders-2=10');
    await user.confirm();
    await user.row('orders').first().waitFor({ state: 'detached' });
  },

  async 'a change without a response is in doubt, and an export that is cut off is not saved'(user, { open }) {
    await open('topics/exact');
    await user.page.route('**/export?*', (route) => route.fulfill({ body: '{"partition":0}\n' }), { times: 1 });
    await user.enter({ Export: 'jsonl' }, user.page);
    await user.sees('The export was cut off');

    await user.page.route('**/records?topicId=*', (route) => route.fulfill({ status: 504 }), { times: 1 });
    await user.press('Produce');
    await user.press('Produce', user.dialog);
    await user.sees('The change may have been made anyway.');
    await user.inspect('change-in-doubt');
  },

  async 'an aborted record, an oversized value and an overlooked partition say so'(user, { kafka, open }) {
    await using admin = kafka.admin();
    await using producer = kafka.producer({ transactionalId: 'odd', maxRequestSize: 20 << 20 });
    await admin.createTopics({ name: 'odd', partitions: 2, configs: { 'max.message.bytes': 20 << 20 } });
    const transaction = await producer.beginTransaction();
    await transaction.send({ topic: 'odd', partition: 0, value: Buffer.alloc(17 << 20) });
    await transaction.abort();
    await until(async () => (await admin.listOffsets({ topic: 'odd', partition: 0 }, COMMITTED)).offset > 0);

    await open('topics/odd?uncommitted=true&record=0-0');
    await user.row('Aborted').waitFor();
    const link = user.page.getByRole('link', { name: 'Download all' });
    const [download] = await Promise.all([user.page.waitForEvent('download'), link.click()]);
    assert.equal(readFileSync(await download.path()).length, 17 << 20);
    await user.inspect('aborted-record');
    await user.press('Send again');
    await user.sees('The copy will count as committed.');

    await admin.alterGroupOffsets('old/../flink', { topic: 'odd', partition: 1, offset: 0 });
    // This is what nginx does with a path, if it removes a prefix.
    await user.page.route(/%2F/, (route) => route.continue({ url: route.request().url().replaceAll('%2F', '/') }));
    await user.page.route('**/health/visibility', (route) => route.fulfill({ status: 403, json: { message: 'No.' } }));
    await open('groups/old%2F..%2Fflink');
    await user.sees('Up to date, except in 1 partition');
    await user.sees('cover only the topics that you may see');
    await user.inspect('untracked-partition');
  },
};

testOnBoth('the console’s daily work can be done in a browser', async (t, start) => {
  if (!(await requireThirdParty(t, 'chromium'))) return;
  const broker = await start(SECURED);
  if (broker === undefined) return;
  await buildPage();
  await using shop = await openShop(broker.bootstrapServers);
  await using browser = await chromium.launch({ executablePath: '/usr/bin/chromium', timeout: 0 });
  const user = new Visitor(await browser.newPage({ viewport: WIDE, reducedMotion: 'reduce' }));
  const open = async (path: string): Promise<void> => {
    await user.page.goto('about:blank');
    await user.page.goto(`${shop.url}/#/shop/${path}`);
  };

  await open('topics');
  await user.enter({ Name: 'admin', Password: 'a' }, user.page);
  await user.press('Log in');
  await user.row('orders').first().waitFor();
  await user.perform(STEPS, { kafka: shop.kafka, directory: await scratchDirectory(t), open });
});
