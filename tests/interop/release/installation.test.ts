/** The tarball and the deb package, used as the manual says, on a throwaway machine. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { root } from '../../../tools/pack/workspaces.ts';
import { buildDeb } from '../../../tools/release/deb.ts';
import { targetNamed } from '../../../tools/release/targets.ts';
import { needsLinux } from '../../harness/platforms.ts';
import { requireThirdParty, scratchDirectory } from '../harness.ts';
import { builtDownloads } from './built-downloads.ts';
import { bootMachine } from './machine.ts';

const options = needsLinux;
const SERVER = '--bootstrap-server localhost:9092';

test("the tarball runs the commands of Kafka's quickstart", options, async (t) => {
  const machine = (await requireThirdParty(t, 'systemd')) && (await bootMachine(t));
  if (machine === undefined) return;
  await machine.run(`tar -xzf ${machine.copy((await builtDownloads()).tarball)} && mv skarab-*/ kafka`);
  const run = (script: string): Promise<string> => machine.run(`cd kafka\n${script}`);

  await run(`KAFKA_CLUSTER_ID="$(bin/kafka-storage.sh random-uuid)"
    bin/kafka-storage.sh format --standalone -t $KAFKA_CLUSTER_ID -c config/server.properties
    bin/kafka-server-start.sh -daemon config/server.properties`);
  await machine.until('grep "Kafka Server started" kafka/logs/server.log');
  const topic = `--topic quickstart-events ${SERVER}`;
  assert.equal(await run(`bin/kafka-topics.sh --create ${topic}`), 'Created topic quickstart-events.');
  await run(`printf 'first\\nsecond\\n' | bin/kafka-console-producer.sh ${topic}`);
  assert.equal(await run(`bin/kafka-console-consumer.sh ${topic} --from-beginning --max-messages 2`), 'first\nsecond');

  await run(`echo "plugin.path=libs/connect-file-4.3.1.jar" >> config/connect-standalone.properties
    echo -e "foo\\nbar" > test.txt
    bin/connect-standalone.sh -daemon config/connect-{standalone,file-source,file-sink}.properties`);
  await machine.until('[ "$(cat kafka/test.sink.txt)" = "$(cat kafka/test.txt)" ]');
  assert.equal(
    await run(`bin/kafka-console-consumer.sh ${SERVER} --topic connect-test --from-beginning --max-messages 1`),
    '{"schema":{"type":"string","optional":false},"payload":"foo"}',
  );
  await run('bin/kafka-server-stop.sh --node-id=1');
  await machine.until('grep "Kafka Server stopped" kafka/logs/server.log');
  assert.equal(await run('grep -E " (WARN|ERROR) " logs/server.log | grep -v "have no authentication" || true'), '');

  await t.test(
    'the files for a separate controller and broker form a cluster, which a distributed worker uses',
    async () => {
      await run(`id=$(bin/kafka-storage.sh random-uuid)
      bin/kafka-storage.sh format --standalone -t $id -c config/controller.properties
      bin/kafka-storage.sh format --no-initial-controllers -t $id -c config/broker.properties
      for role in controller broker; do LOG_DIR=$role bin/kafka-server-start.sh -daemon config/$role.properties; done`);
      await machine.until('grep "Kafka Server started" kafka/broker/server.log');
      await run(`echo listeners=http://localhost:18083 >> config/connect-distributed.properties
      LOG_DIR=worker bin/connect-distributed.sh -daemon config/connect-distributed.properties`);
      await machine.until('grep "Connect started" kafka/worker/connect.log');
    },
  );
});

test('the deb package is installed, started, upgraded and removed', options, async (t) => {
  const machine = (await requireThirdParty(t, 'systemd')) && (await bootMachine(t));
  if (machine === undefined) return;
  const { deb, executable } = await builtDownloads();
  const show = (property: string): Promise<string> => machine.run(`systemctl show --value -p ${property} skarab`);
  const consume = `skarab consume ${SERVER} --topic kept --from-beginning --max-messages 1`;

  await t.test('it starts nothing, and prints commands that start a node as the user skarab', async () => {
    const printed = await machine.run(`dpkg --install ${machine.copy(deb)}`);
    assert.equal(await show('ActiveState'), 'inactive');
    assert.equal(
      await machine.run('stat -c "%U:%G %a" /etc/skarab /var/lib/skarab'),
      'root:skarab 750\nskarab:skarab 750',
    );
    assert.equal(await machine.run('systemd-analyze verify skarab.service 2>&1'), '');
    await machine.run('echo num.partitions=7 >> /etc/skarab/server.properties');
    await machine.run(printed.match(/^ {2}\S.*/gm)!.join('\n'));
    assert.match(await show('StatusText'), /^Serving clients at localhost:9092/);
    assert.equal(await machine.run(`ps -o user= -p ${await show('MainPID')}`), 'skarab');
    assert.equal(await show('LimitNOFILESoft'), '1000000');
    await machine.run(
      `skarab topics ${SERVER} --create --topic kept && echo tea | skarab produce ${SERVER} --topic kept`,
    );
  });

  await t.test('an upgrade keeps the changed configuration and the records, and restarts the node', async (t) => {
    const content = `${readFileSync(join(root, 'deploy/deb/server.properties'))}# newer\n`;
    const replacements = ['server.properties', 'environment'].map((name) => {
      return { path: `etc/skarab/${name}`, mode: 0o644, content: name === 'environment' ? '# newer\n' : content };
    });
    const newer = await buildDeb(targetNamed(), executable, await scratchDirectory(t), {
      version: '999.0.0',
      gzipLevel: 0,
      replacements,
    });
    const pid = await show('MainPID');
    await machine.run(`dpkg --force-confdef --install ${machine.copy(newer)}`);
    assert.notEqual(await show('MainPID'), pid);
    assert.equal(
      await machine.run('tail -qn1 /etc/skarab/{server.properties,environment}'),
      'num.partitions=7\n# newer',
    );
    assert.equal(await machine.run(consume), 'tea');
  });

  await t.test('SKARAB_NODES adds a node beside the first, and both restart when one dies', async () => {
    await machine.run('echo SKARAB_NODES=2 >> /etc/skarab/environment && systemctl restart skarab');
    assert.equal(await show('StatusText'), 'Serving clients with the nodes 1, 10001');
    await machine.run('systemctl reload skarab && kill -KILL $(pgrep -u skarab -f "host-node 10001")');
    await machine.until('[ $(systemctl show --value -p NRestarts skarab) = 1 ] && systemctl is-active skarab');
    assert.equal(await machine.run(consume.replace('9092', '9102')), 'tea');
  });

  await t.test('removal stops the node cleanly, and a purge deletes the configuration but no records', async () => {
    await machine.run('dpkg --remove skarab');
    await machine.run('! pgrep -u skarab && test ! -e /usr/bin/skarab && test -f /etc/skarab/server.properties');
    await machine.run('ls /var/lib/skarab/data/{,nodes/10001/}.kafka_cleanshutdown');
    await machine.run('dpkg --purge skarab');
    assert.equal(await machine.run('find /etc /usr/lib /var/cache -maxdepth 4 -name "skarab*"'), '');
    await machine.run('grep -q tea /var/lib/skarab/data/kept-*/*.log');
  });
});
