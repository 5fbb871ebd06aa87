/** A real replicator between two brokers with TLS and SCRAM, which is killed while records flow. */
import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { LISTENERS, newBrokerConfig } from '../../../../tests/harness/client-tests/any-broker.ts';
import { startMirrorProcess } from '../../../../tests/harness/connect/mirror-process.ts';
import { simulateDelay } from '../../../../tests/harness/delays.ts';
import { eventually } from '../../../../tests/harness/eventually.ts';
import { runProgram, writeProperties } from '../../../../tests/harness/kafka-jvm/jvm.ts';
import { skarab } from '../../../../tests/harness/raw-client/brokers.ts';
import { SEED } from '../../../../tests/harness/seeds.ts';
import { fileOf, numbers, produce, recordsIn, startSide, valuesIn } from './two-clusters.ts';

const random = seededRandom(SEED);

const PASSWORD = 'never-shown';
const KILLS = 3;
const PROGRAM = join(import.meta.dirname, '../../../../bin/skarab');

for (const mode of ['disabled', 'enabled'])
  test(`loses nothing in crashes, with exactly-once ${mode}`, { timeout: 600_000 }, async (t) => {
    const directory = await mkdtemp(join(tmpdir(), 'mirror-'));
    t.after(() => rm(directory, { recursive: true }));
    const { config, ca } = newBrokerConfig();
    const options = { config, listeners: LISTENERS };
    const [a, b] = await Promise.all([startSide(t, { ...options, topics: ['t'] }), startSide(t, options)]);
    for (const { admin } of [a, b])
      await admin.alterScramCredentials({ user: 'mm', mechanism: 'SCRAM-SHA-512', password: PASSWORD });
    await writeFile(join(directory, 'ca.pem'), ca);

    const properties = fileOf(a.broker.addressOf('SECURE'), b.broker.addressOf('SECURE'), {
      'security.protocol': 'SASL_SSL',
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.location': join(directory, 'ca.pem'),
      'sasl.mechanism': 'SCRAM-SHA-512',
      'sasl.jaas.config': `org.apache.kafka.common.security.scram.ScramLoginModule required username="mm" password="${PASSWORD}";`,
      'sync.group.offsets.enabled': 'true',
      'B.exactly.once.source.support': mode,
      'B.offset.flush.interval.ms': '200',
      'B.session.timeout.ms': '3000',
      'B.heartbeat.interval.ms': '200',
      'B.scheduled.rebalance.max.delay.ms': '0',
    });

    const file = await writeProperties(join(directory, 'mm2.properties'), properties);
    let count = 0;
    const endOfCopy = () =>
      b.admin.listOffsets({ topic: 'A.t', partition: 0 }).then(
        ({ offset }) => offset,
        () => 0,
      );

    await a.admin.alterGroupOffsets('g', { topic: 't', partition: 0, offset: 0 });
    await using producer = a.kafka.producer({ compression: 'lz4' });
    let logs = '';

    for (let kill = 0; kill < KILLS; kill++) {
      const [mirror, before] = [startMirrorProcess(skarab, file), await endOfCopy()];
      t.after(() => mirror.stop('SIGKILL'));
      for (let more = 1 + random.int(20); more > 0; await simulateDelay(20, t.signal)) {
        await Promise.all(numbers(count, count + 20).map((value) => producer.send({ topic: 't', value })));
        count += 20;
        if ((await endOfCopy()) > before + 1) more--;
      }
      await mirror.stop('SIGKILL');
      logs += mirror.log();
    }

    const mirror = startMirrorProcess(skarab, file);
    t.after(() => mirror.stop('SIGKILL'));
    await produce(a, 't', [String(count++)]);
    await a.admin.alterGroupOffsets('g', { topic: 't', partition: 0, offset: count - 1 });
    await eventually(async () => assert.equal((await valuesIn(b, 'A.t')).at(-1), String(count - 1)));
    const copies = await recordsIn(b, 'A.t');
    const values = copies.map(({ value }) => value);
    assert.equal((mode === 'enabled' ? values : [...new Set(values)]).join(), numbers(0, count).join());

    await eventually(async () => {
      const { offset } = (await b.admin.listGroupOffsets('g')).offsets[0]!;
      assert.equal(copies.filter((copy) => copy.offset >= offset).length, 1);
    });
    assert.equal(await mirror.stop(), 0);

    const stored = await Promise.all(
      ['configs', 'status', 'offsets'].map((name) => valuesIn(b, `mm2-${name}.A.internal`)),
    );
    assert.ok(!(stored.join() + logs + mirror.log()).includes(PASSWORD));

    const verified = await runProgram(PROGRAM, ['replicate', file, '--verify', '--json'], {});
    const [{ verdict, source }] = JSON.parse(verified.stdout).partitions;
    assert.deepEqual([verified.code, verdict, source.count], [0, values.length === count ? 'equal' : 'extra', count]);
    if (mode === 'disabled') return;
    await produce(a, 't', ['late']);
    const behind = await runProgram(PROGRAM, ['replicate', file, '--verify'], {});
    assert.equal(behind.code, 1);
    assert.match(
      behind.stdout,
      new RegExp(`^A->B +t-0 +${count + 1} .* A.t-0 +${count} .* behind from offset ${count}$`, 'm'),
    );

    const status = await runProgram(PROGRAM, ['replicate', 'status', file], {});
    assert.equal(status.code, 1);
    assert.match(status.stdout, /^A->B: needs attention\nNo replicator runs this flow\.\n[\s\S]*^t +A\.t +1 +1 /m);
    const dryRun = await runProgram(PROGRAM, ['replicate', 'failover', file, '--dry-run'], {});
    assert.match(dryRun.stdout, /^g +A\.t-0 [\s\S]*nothing has changed[\s\S]*1 offsets are not replicated/m);
  });
