/** Programs whose brokers cannot be reached. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { promisify } from 'node:util';

test('the process stays alive until calls without a connection have failed', async () => {
  const program = `
    import { Kafka, logLevel } from '@skarab/kafkajs';
    const retry = { initialRetryTime: 10, retries: 1 };
    const kafka = new Kafka({ brokers: ['127.0.0.1:1'], logLevel: logLevel.NOTHING, retry });
    const print = ({ name }) => console.log(name);
    kafka.producer().connect().catch(print)
      .then(() => kafka.admin().createTopics({ topics: [{ topic: 'a' }], timeout: 100 })).catch(print);
  `;
  const options = { cwd: import.meta.dirname };
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', program], options);
  assert.equal(stdout, 'KafkaJSNumberOfRetriesExceeded\nKafkaJSConnectionError\n');
});
