/**
 * `kafka-replica-verification.sh` runs until it is stopped, so the comparison with the JVM's tool only covers its
 * options.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startCluster } from '@skarab/testing';
import { toolScript } from '../../kafka-tools/src/kafka-tool.ts';
import { replicaVerificationTool } from '../../kafka-tools/src/replica-verification/replica-verification-tool.ts';

test('reads all replicas, compares them and reports the lag', async (t) => {
  const cluster = await startCluster({ brokers: 2 });
  t.after(() => cluster.close());
  await cluster.createTopic({ topic: 'orders', partitions: 1, replicationFactor: 2 });
  await cluster.produce('orders', ['a', 'b', 'c']);
  const end = Promise.withResolvers<string>();
  let printed = '';

  const write = (text: string | Buffer): void => {
    printed += text;
    if (/ at offset 3 /.test(printed)) end.resolve('SIGTERM');
  };

  const code = await toolScript(replicaVerificationTool)({
    args: `--broker-list ${cluster.bootstrapServers} --time -2 --topics-include ord.* --report-interval-ms 0 --max-wait-ms 10`.split(
      ' ',
    ),
    env: {},
    stdout: { write },
    stderr: { write },
    readLines: async function* () {},
    endRequested: end.promise,
    onHangup: () => {},
  });
  assert.equal(code, 143);
  assert.match(printed, /^[\d-]+ [\d:]+,\d{3}: verification process is started\n/);
  assert.match(printed, /max lag is 0 for partition orders-0 at offset 3 among 1 partitions/);
  assert.doesNotMatch(printed, /unmatched|doesn't match|broker/);
});
