/** Metrics reflect produced and fetched records, created and deleted topics, and the work of the controller. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ApiKey, newDeleteTopicsRequest } from '@skarab/protocol';
import { renderPrometheus } from '@skarab/telemetry';
import { startInMemoryNode } from '../../../../tests/harness/in-memory-node.ts';
import { batch, fetch, makeTopic, produce } from './scripts/messages.ts';
import { Normaliser } from './transcript/normalise.ts';
import { Recorder } from './transcript/recorder.ts';

test('updates the metrics of topics and of the controller', async (t) => {
  const node = await startInMemoryNode('/memory', { 'log.dirs': '/memory' });
  t.after(() => node.stop());
  const recorder = new Recorder(node, new Normaliser([]));
  t.after(() => recorder.close());

  const value = (series: string): string | undefined =>
    [...renderPrometheus(node.metrics, () => 0)]
      .join('')
      .split('\n')
      .find((line) => line.startsWith(`${series} `))
      ?.slice(series.length + 1);

  const traffic = 'kafka_server_brokertopicmetrics_';
  const controller = 'kafka_controller_kafkacontroller_';
  assert.equal(value(`${controller}activecontrollercount`), '1');
  assert.equal(value(`${controller}globaltopiccount`), '0');
  assert.equal(value(`${controller}activebrokercount`), '1');
  assert.equal(value(`${traffic}messagesin_total`), '0');

  await makeTopic(recorder, 'metered');
  const records = batch(['a', 'b', 'c']);
  await recorder.call('produce', ApiKey.PRODUCE, 9, produce({ topic: 'metered', records }));
  await recorder.call('fetch', ApiKey.FETCH, 12, fetch({ topic: 'metered' }));
  assert.equal(value(`${traffic}messagesin_total{topic="metered"}`), '3');
  assert.equal(value(`${traffic}bytesin_total{topic="metered"}`), String(records.length));
  assert.equal(value(`${traffic}bytesout_total{topic="metered"}`), String(records.length));
  assert.equal(value(`${traffic}messagesin_total`), '3');
  assert.equal(value(`${controller}globaltopiccount`), '1');
  assert.equal(value(`${controller}offlinepartitionscount`), '0');
  assert.equal(value('kafka_server_replicamanager_underreplicatedpartitions'), '0');
  assert.match(value('kafka_log_logcleanermanager_time_since_last_run_ms') ?? '', /^\d+$/);
  const events = 'kafka_controller_controllereventmanager_eventqueueprocessingtimems_count';
  assert.ok(Number(value(events)) >= 2, 'at least a registration and a topic');

  await recorder.call(
    'delete',
    ApiKey.DELETE_TOPICS,
    4,
    newDeleteTopicsRequest({ timeoutMs: 5_000, topicNames: ['metered'] }),
  );
  assert.equal(value(`${controller}globaltopiccount`), '0');
  assert.doesNotMatch([...renderPrometheus(node.metrics, () => 0)].join(''), /topic="metered"/);
  assert.equal(value(`${traffic}messagesin_total`), '3', 'the total includes deleted topics');
});

test('measures phases and errors of requests from the first scrape on', async (t) => {
  const node = await startInMemoryNode('/memory', { 'log.dirs': '/memory' });
  t.after(() => node.stop());
  const recorder = new Recorder(node, new Normaliser([]));
  t.after(() => recorder.close());

  const render = (): string => [...renderPrometheus(node.metrics, () => 0)].join('');
  const produceTo = (topic: string) =>
    recorder.call('produce', ApiKey.PRODUCE, 9, produce({ topic, records: batch(['a']) }));
  await makeTopic(recorder, 'metered');
  await produceTo('metered');
  assert.doesNotMatch(render(), /kafka_network_requestmetrics/);

  await node.metrics.prepare();
  await produceTo('metered');
  await produceTo('missing');
  const rendered = render();
  const prefix = 'kafka_network_requestmetrics_';

  for (const line of [
    `${prefix}requests_total{request="Produce",version="9"} 2`,
    `${prefix}requestspersec{request="Produce",version="9"} 2`,
    `${prefix}errors_total{request="Produce",error="NONE"} 1`,
    `${prefix}errors_total{request="Produce",error="UNKNOWN_TOPIC_OR_PARTITION"} 1`,
    `${prefix}totaltimems_count{request="Produce"} 2`,
    'kafka_network_requests_total{request="Produce"} 3',
    'kafka_server_brokertopicmetrics_totalproducerequests_total{topic="metered"} 2',
    'kafka_log_log_logendoffset{topic="metered",partition="0"} 2',
    'kafka_server_raftmetrics_current_state{current_state="leader"} 1',
  ])
    assert.ok(rendered.includes(`${line}\n`), line);
});
