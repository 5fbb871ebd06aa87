/**
 * Clicks through every view of the console in Chromium, and makes each kind of change. Each step builds on the ones
 * before.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Kafka } from '@skarab/client';
import type { RebalanceProgress, RebalanceProposal, Session } from '@skarab/console';
import { chromium } from 'playwright-core';
import { buildPage } from '../../../tools/build/page.ts';
import { requireThirdParty, scratchDirectory, testOnBoth } from '../harness.ts';
import { HTML, LARGE, LONGEST, openShop, SECURED } from './shop.ts';
import { Visitor, WIDE } from './visitor.ts';

interface Scene {
  readonly kafka: Kafka;
  readonly url: string;
  readonly readOnlyUrl: string;
  readonly directory: string;
}

async function logIn(user: Visitor, name: string, password: string): Promise<void> {
  await user.enter({ Name: name, Password: password }, user.page);
  await user.press('Log in');
}

async function search(user: Visitor, entries: Record<string, string>): Promise<void> {
  await user.enter(entries, user.page.locator('form.search'));
  await user.press('Search');
}

const STEPS: Record<string, (user: Visitor, scene: Scene) => Promise<void>> = {
  async 'a login leads to the view in the address'(user, { url }) {
    await user.page.goto(`${url}/#/shop/topics?search=dlq`);
    await logIn(user, 'admin', 'wrong');
    await user.sees('The name or the password is wrong.');
    await user.inspect('login');
    await logIn(user, 'admin', 'a');
    await user.sees('1–1 of 1');
  },

  async 'topics are created, changed and deleted'(user) {
    await user.follow('Topics');
    await user.row('payments').waitFor();
    await user.inspect('topics');
    await user.change('Create topic', {
      Name: 'drafts',
      Partitions: '2',
      Configurations: 'retention.ms=3600000\nretention.bytes=1048576',
    });

    await user.page.keyboard.press('/');
    await user.page.keyboard.type('dra');
    await user.page.waitForURL(/search=dra$/);
    await user.follow('drafts');
    await user.sees('This topic has no records to show.');
    await user.sees('1 h or 1 MiB per partition');
    await user.follow('Partitions');
    await user.change('Add partitions', { 'Total partitions': '3' });
    await user.row('Partition 2').waitFor();
    await user.inspect('partitions');

    await user.follow('Configuration');
    await user.change('Change', { Value: '7200000' }, user.row('retention.ms'));
    await user.row('7200000 2 h').waitFor();
    await user.inspect('configuration');
    await user.press('Change', user.row('retention.ms'));
    await user.enter({ Value: HTML });
    await user.page.keyboard.press('Enter');
    await user.sees(`Invalid value ${HTML}`);
    assert.equal(await user.page.locator('main img').count(), 0);

    await user.page.keyboard.press('Escape');
    await user.press('Reset', user.row('retention.ms'));
    await user.dialog.locator('ins', { hasText: '(7 d)' }).waitFor();
    await user.inspect('config-reset');
    await user.confirm();
    await user.row('retention.ms').waitFor({ state: 'detached' });
    await user.change('Delete', { 'Type the topic’s name': 'drafts' });
    await user.row('payments').waitFor();
    await user.row('drafts').waitFor({ state: 'detached' });
  },

  async 'a topic that is deleted while it is open is no longer shown as live'(user, { kafka, url }) {
    await using admin = kafka.admin();
    await admin.createTopics({ name: 'doomed', partitions: 1 });
    await user.page.goto(`${url}/#/shop/topics/doomed?from=live`);
    await user.sees('0 matched of 0 new');
    await admin.deleteTopics('doomed');
    await user.sees('There is no topic doomed.');
    assert.deepEqual(await user.page.locator('main button').allTextContents(), ['Try again']);
    await user.follow('Topics');
  },

  async 'the keyboard alone leads to a topic, and through a dialog'(user) {
    const { keyboard } = user.page;
    const activate = async (text: string) => {
      for (let count = 0; (await user.page.evaluate('document.activeElement.textContent')) !== text; count++) {
        assert.ok(count < 200, `the key Tab does not lead to ${text}`);
        await keyboard.press('Tab');
      }
      await keyboard.press('Enter');
    };
    await activate('payments');
    await user.sees('This topic has no records to show.');
    await activate('Produce');
    await user.dialog.waitFor();
    await activate('Cancel');
    await user.dialog.waitFor({ state: 'detached' });
    await activate('Topics');
    await user.row('payments').waitFor();
  },

  async 'records are paged, filtered, and followed live'(user, { kafka }) {
    const choose = (name: string) => user.page.getByRole('radio', { name }).check();
    await user.follow('orders');
    await user.sees('50 records shown');
    await user.follow('Next page');
    await user.sees('10 records shown');
    await search(user, { Contains: 'cake', 'CEL filter': 'value.amount > 500' });
    await user.sees(/^3 records shown/);
    await user.page.reload();
    await user.row('order-58').click();

    await user.sees('"amount"');
    await user.inspect('records');
    await search(user, { 'CEL filter': 'value.' });
    await user.sees('The filter is not valid CEL');
    await choose('Offset');
    await search(user, { Contains: '', 'CEL filter': '', Partition: '1', 'From offset': '18' });
    await user.sees(/^2 records shown/);
    await choose('Time');
    await search(user, { 'From local time': '2020-01-01T00:00' });
    await user.sees('20 records shown');
    await choose('Live');
    await user.sees('0 matched of 0 new');

    await using producer = kafka.producer();
    await Promise.all(
      Array.from({ length: 5000 }, (_, n) => producer.send({ topic: 'orders', partition: 1, value: `live ${n}` })),
    );
    await user.row('live 4999').waitFor();
    assert.ok((await user.row('live').count()) <= 100);
    await user.press('Stop');
    await user.sees('Stopped');
  },

  async 'records are shown exactly, and HTML in them stays text'(user) {
    const part = (name: string) => user.page.getByRole('region', { name, exact: true });
    await user.follow('Topics', 'exact');
    await user.row('ff00fe').waitFor();
    assert.deepEqual(await user.page.locator('td .absent').allTextContents(), ['empty', 'bytes', 'null']);

    await user.follow('Offset 1 of partition 0');
    await user.press('Base64', part('Value'));
    await user.sees('/wD+');
    await search(user, { 'CEL filter': `value.id == ${LONGEST}` });
    await user.sees(/^1 record shown/);
    await user.follow('Offset 0 of partition 0');
    await user.change('Send again');
    await user.follow('Offset 2 of partition 0');

    await user.sees('Partition 0, offset 2');
    assert.equal(await part('Value').locator('pre').textContent(), `{\n  "id": ${LONGEST},\n  "note": "${HTML}"\n}`);
    assert.deepEqual(await part('Headers').locator('dt, dd').allTextContents(), [
      'hop',
      'a',
      'hop',
      HTML,
      'none',
      'null',
    ]);
    assert.equal(await user.page.locator('main img').count(), 0);

    await user.inspect('exact');
    await user.page.keyboard.press('Escape');
    await part('Record').waitFor({ state: 'detached' });
  },

  async 'of a large value that is not UTF-8, the beginning can be read and the whole saved'(user) {
    await user.follow('Topics', 'large', 'Offset 0 of partition 0');
    await user.press('Text');
    await user.sees('e aus K\ufffdln·');
    assert.ok((await user.page.locator('pre').last().textContent())!.length < LARGE.length / 2);
    const [download] = await Promise.all([user.page.waitForEvent('download'), user.press('Download all')]);
    assert.ok(readFileSync(await download.path()).equals(LARGE));
  },

  async 'dead letters are sent back, and a record is produced with a schema'(user) {
    await user.follow('Topics', 'orders-dlq');
    await user.press('Send back');
    await user.dialog.getByText(/records? to payments/).waitFor();
    await user.confirm();
    await user.follow('Topics', 'payments');
    await user.row('late').waitFor();
    await user.press('Produce');
    await user.dialog.getByText('Production cluster shop').waitFor();
    await user.dialog.locator('[name=valueFormat] [value=schema]:checked').waitFor({ state: 'attached' });
    await user.enter({
      Value: `{"id":${LONGEST},"currency":"CHF"}`,
      Headers: 'by=hand',
    });
    await user.inspect('produce');
    await user.confirm();
    await user.row(LONGEST).waitFor();
  },

  async 'a schema shows what a version has added'(user) {
    await user.follow('Schemas');
    await user.row('payments-value').waitFor();
    await user.inspect('schemas');
    await user.follow('payments-value');
    await user.enter({ 'Differences from': '1' }, user.page);
    await user.page.locator('ins', { hasText: 'currency' }).waitFor();
    await user.inspect('schema');
  },

  async 'a connector is validated and created, and its failure is on the first page'(user, { directory }) {
    await user.follow('Connectors');
    await user.press('Create connector');
    await user.enter({
      Name: 'archive',
      Plugin: 'org.apache.kafka.connect.file.FileStreamSinkConnector',
      'tasks.max': 'many',
      topics: 'payments',
      file: join(directory, HTML, 'missing'),
    });

    await user.press('Create connector', user.dialog);
    await user.sees('Correct tasks.max.');
    await user.inspect('connector-form');
    await user.enter({ 'tasks.max': '1' });
    await user.confirm();
    await user.row('1 failed').waitFor();

    await user.inspect('connectors');
    await user.follow('Overview');
    await user.sees('The group billing has no members');
    await user.sees('The connector archive has 1 failed task');
    await user.page.locator('canvas').first().waitFor();
    await user.inspect('overview');
    await user.follow('Open connector');
    await user.row(HTML).waitFor();
    assert.equal(await user.page.locator('main img').count(), 0);

    await user.inspect('connector');
    await user.change('Restart');
    await user.change('Change settings', {
      file: join(directory, 'archive'),
      topics: 'orders-dlq',
      'Further settings': 'value.converter=org.apache.kafka.connect.storage.StringConverter',
    });
    await user.row(/Task 0\s*Running/).waitFor();
    await user.change('Pause');
    await user.change('Resume');
  },

  async 'a group shows its members and its lag, and is reset after a preview'(user) {
    await user.follow('Groups');
    await user.row('connect-archive').waitFor();
    assert.ok((await user.page.getByRole('link', { name: 'xxx' }).boundingBox())!.width < WIDE.width / 2);

    await user.inspect('groups');
    await user.follow('connect-archive', 'Members');
    await user.row('orders-dlq 0').waitFor();
    await user.press('Reset offsets');
    await user.sees('Stop its 1 member first.');
    await user.page.keyboard.press('Escape');
    await user.follow('Connectors', 'archive');
    await user.change('Delete');
    await user.sees('There are no connectors.');

    await user.follow('Groups', 'billing');
    await user.row('orders').first().waitFor();
    await user.inspect('group');
    await user.press('Reset offsets');
    await user.sees('Reads 10 again');
    await user.enter({ 'Move to': 'latest' });
    await user.sees('Skips 20');
    await user.inspect('reset');
    await user.confirm();
    await user.page.locator('.facts', { hasText: 'Up to date' }).waitFor();
    await user.change('Delete');
    await user.page.waitForURL(/groups$/);
  },

  async 'brokers, disks and the quorum are shown'(user) {
    await user.follow('Brokers');
    await user.row('Leader').waitFor();
    await user.sees('There are no tiered topics.');
    await user.inspect('brokers');
    await user.follow('Broker 1');
    await user.row('node.id').waitFor();
  },

  async 'the rebalancer’s proposal and progress are shown'(user) {
    await user.follow('Rebalance');
    await user.sees('No move would improve the balance.');
    // One broker has nothing to move, so the rest of this step plays the server's part.
    const pair = (before: number, after: number) => ({ before, after });

    const proposal: RebalanceProposal = {
      replicaMoves: 40,
      leaderMoves: 12,
      bytesToMove: 4e10,
      topics: ['orders', 'payments'],
      warnings: ['These partitions have no leader, and cannot move until they have one: solo-0.'],
      balance: pair(61, 100),
      goals: [
        { name: 'ReplicaDistributionGoal', status: 'FIXED' },
        { name: 'RackAwareGoal', status: 'VIOLATED' },
      ],
      brokers: [70, 50, 0].map((load, id) => ({
        id,
        fault: id === 1 ? 'is down' : undefined,
        diskBytes: pair(load * 1e9, 4e10),
        replicas: pair(load, 40),
        leaders: pair(load / 2, 20),
      })),
    };

    let progress: RebalanceProgress = { isRunning: false, moves: 40, finishedMoves: 10, bytes: 4e10, movedBytes: 1e10 };
    await user.page.route('**/rebalance/proposal', (route) => route.fulfill({ json: proposal }));
    await user.page.route('**/rebalance', (route) => {
      const method = route.request().method();
      const isRunning = method === 'POST';
      const execution = { id: undefined, operation: 'rebalance', origin: 'Ticket 7', notes: ['Its throttles stay.'] };
      if (method !== 'GET')
        progress = { ...progress, isRunning, execution: { ...execution, state: isRunning ? 'running' : 'failed' } };
      return route.fulfill({ json: progress });
    });

    await user.follow('Security', 'Rebalance');
    for (const text of ['70 → 40', 'Broker 1 is down.', 'solo-0']) await user.sees(text);
    await user.inspect('rebalance');
    await user.change('Start rebalance');
    await user.sees('10 of 40 moves finished');
    await user.press('Stop rebalance');
    await user.sees(/Ticket 7.*what they have copied is discarded/);
    await user.inspect('rebalance-stop');
    await user.confirm();
    for (const text of ['70 → 40', 'The latest rebalance has failed.', 'Its throttles stay.']) await user.sees(text);
    await user.inspect('rebalance-failed');
  },

  async 'ACLs, users and quotas are created and deleted'(user) {
    await user.follow('Security');
    await user.change('Create ACL', { Principal: 'User:bob', Name: 'orders', Match: 'PREFIXED' });
    await user.change('Create ACL', { Principal: 'User:eve', Name: 'orders', Permission: 'DENY' });
    await user.row('User:eve').waitFor();
    await user.inspect('acls');
    await user.change('Delete', {}, user.row('User:eve'));
    await user.row('User:eve').waitFor({ state: 'detached' });
    await user.follow('Users');
    await user.change('Create user', { Name: 'eve', Password: 'secret' });

    await user.row('SCRAM-SHA-512').waitFor();
    await user.inspect('users');
    await user.change('Delete', {}, user.row('eve'));
    await user.sees('There are no users.');
    await user.follow('Quotas');
    await user.change('Create quota', { User: 'eve', Produce: '1048576' });
    await user.row('1 MiB/s').waitFor();
    await user.inspect('quotas');
    await user.change('Delete', {}, user.row('eve'));
    await user.sees('There are no quotas.');
  },

  async 'a view says that it is loading, why it has failed, and recovers'(user) {
    const seen = Promise.withResolvers<void>();
    await user.page.route('**/groups?*', (route) => seen.promise.then(() => route.abort()));
    await user.follow('Groups');
    await user.sees('Loading…');
    await user.page.evaluate('document.querySelector(".loading small").getAnimations().forEach((one) => one.finish())');
    await user.sees('slow to respond');
    seen.resolve();
    await user.sees('Check that it runs and that you reach it.');
    await user.page.unroute('**/groups?*');
    // The view also retries by itself, so the button may be gone.
    await user.page.evaluate('document.querySelector(".alert button")?.click()');
    await user.row('connect-cluster').waitFor();
  },

  async 'the first page says once that the cluster does not respond'(user) {
    await user.page.route('**/health/*', (route) =>
      route.fulfill({ status: 503, json: { message: `${route.request().url()} failed`, advice: 'Start it.' } }),
    );
    await user.follow('Overview');
    await user.sees('The cluster does not respond');
    await user.sees('1 problem needs attention');
    await user.sees('transactions, connectors, registry and visibility could not be checked');
    await user.page.unroute('**/health/*');
  },

  async 'the first page is no longer healthy when its checks hang'(user, { readOnlyUrl }) {
    const other = await user.page.context().browser()!.newPage();
    await other.clock.install();
    let isHanging = false;
    await other.route('**/health/*', (route) => isHanging || route.fulfill({ json: { scope: '', problems: [] } }));
    await other.goto(readOnlyUrl, { timeout: 0 });
    await other.getByText('The cluster is healthy').waitFor({ timeout: 0 });
    isHanging = true;
    await other.clock.fastForward(60_000);
    await other.getByText('9 of 9 checks could not be completed').waitFor();
    await other.close();
  },

  async 'another cluster says which service it lacks'(user) {
    await user.enter({ Cluster: 'staging', Theme: 'dark' }, user.page);
    await user.page.waitForURL(/staging/);
    await user.page.locator('html[data-theme=dark] a[href="#/staging/schemas"]').click();
    await user.sees('schema.registry.url');
    await user.follow('Rebalance');
    await user.sees('skarab dev --all --rebalancer');
    await user.enter({ Theme: 'system' }, user.page);
  },

  async 'a user sees only what the ACLs allow, and no forbidden check as healthy'(user, { url }) {
    await user.press('Log out');
    await user.page.goto(`${url}/#/shop`);
    await logIn(user, 'bob', 'b');
    await user.sees(/\d of 9 checks could not be completed/);
    await user.sees('Not allowed');
    await user.inspect('forbidden');
    await user.follow('Topics', 'orders');
    await user.row('live 4999').waitFor();
    assert.equal(await user.page.locator('.heading button').count(), 0);
    await user.page.context().clearCookies();
    await user.sees('Use the name and password of your Kafka user.');
  },

  async 'a login by OIDC remembers the view'(user, { url }) {
    const session: Session = { login: 'oidc', user: undefined, isReadOnly: true, clusters: [] };
    await user.page.route(`${url}/api/session`, (route) => route.fulfill({ json: session }));
    await user.page.reload();
    const link = await user.page.getByRole('link', { name: 'Continue with single sign-on' }).getAttribute('href');
    assert.equal(link, `login?return=${encodeURIComponent('#/shop/topics/orders')}`);
  },

  async 'a read-only console works below a prefix, offers no change, and is small'(user, { readOnlyUrl }) {
    let compressedBytes = 0;
    await user.page.route(`${readOnlyUrl}/**`, async (route) => {
      const url = route.request().url();
      if (!url.includes('/tools/kafka/')) user.faults.push(`${url} is outside the prefix`);
      const response = await route.fetch({ url: url.replace('/tools/kafka', ''), timeout: 0 });
      if (!url.includes('/api/')) compressedBytes += Number(response.headers()['content-length']);
      await route.fulfill({ response });
    });
    await user.page.goto(`${readOnlyUrl}/tools/kafka/#/shop/topics/orders?record=0-0`);
    await user.sees('"amount"');
    await user.sees('read.only=false');
    assert.equal(await user.page.locator('[aria-haspopup]').count(), 0);
    assert.ok(compressedBytes < 200_000, `${compressedBytes} bytes`);
    await user.page.unrouteAll({ behavior: 'ignoreErrors' });
  },

  async 'a page whose files are not found, as below a prefix without its slash, is not blank'(user, { readOnlyUrl }) {
    const other = await user.page.context().browser()!.newPage();
    await other.route('**/assets/*', (route) => route.abort());
    await other.goto(readOnlyUrl, { timeout: 0 });
    assert.ok(await other.getByText('add a slash').isVisible());
  },
};

testOnBoth('the console’s page works in a browser', async (t, start) => {
  if (!(await requireThirdParty(t, 'chromium'))) return;
  const broker = await start(SECURED);
  if (broker === undefined) return;
  await buildPage();
  await using shop = await openShop(broker.bootstrapServers);
  const scene = { ...shop, directory: await scratchDirectory(t) };
  await using browser = await chromium.launch({ executablePath: '/usr/bin/chromium', timeout: 0 });
  const user = new Visitor(await browser.newPage({ viewport: WIDE, reducedMotion: 'reduce' }));
  await user.perform(STEPS, scene);
});
