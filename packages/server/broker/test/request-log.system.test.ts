import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inspect } from 'node:util';
import { LevelledLogger, type LogFields, type Logger, LogLevels, silentLogger, ZERO_UUID } from '@skarab/base';
import { metadataApi, newMetadataRequest } from '@skarab/protocol';
import { BrokerCluster } from '../src/testing/index.ts';
import { connect } from './replication/test-producer.ts';

test('logs completed requests without their bodies once the level of kafka.request.logger is DEBUG', async (t) => {
  const lines: LogFields[] = [];
  const debug = (fields: LogFields, message: string): void => {
    if (message === 'completed request' && fields['request'] === 'Metadata') lines.push(fields);
  };
  const recording: Logger = { ...silentLogger, debug, child: () => recording };
  const logger = new LevelledLogger(recording, new LogLevels('DEBUG'));
  const cluster = await BrokerCluster.start({ brokers: 1, logger });
  t.after(() => cluster.close());
  const connection = await connect({ host: '127.0.0.1', port: cluster.broker(1).port });
  t.after(() => connection.close());

  await connection.send(metadataApi, newMetadataRequest({ topics: [] }));
  assert.equal(lines.length, 0);
  assert.ok(logger.levels.has('kafka.request.logger'));
  logger.levels.set('kafka.request.logger', 'DEBUG');
  const topics = [{ name: 'in-the-body', topicId: ZERO_UUID }];
  await connection.send(metadataApi, newMetadataRequest({ topics, allowAutoTopicCreation: false }));
  assert.doesNotMatch(inspect(lines, { depth: null }), /in-the-body/);
  assert.deepEqual(
    lines.map(({ principal, host }) => [principal, host]),
    [['User:ANONYMOUS', '127.0.0.1']],
  );
});
