import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StateError } from '@skarab/base';
import { kafkaFormat, prettyFormat } from './formats.ts';
import { type LogFormat, type LogLevel, lineLogger } from './line-logger.ts';

const noon = new Date(2026, 0, 31, 12, 0, 0, 7).getTime();

function collect(format: LogFormat, level: LogLevel = 'info') {
  const lines: string[] = [];
  const logger = lineLogger({ level, format, write: (line) => lines.push(line), nowMs: () => noon });
  return { lines, logger };
}

test("kafkaFormat prints lines like Kafka's default log4j pattern", () => {
  const { lines, logger } = collect(kafkaFormat(false));
  logger
    .child({ component: 'kafka.server.KafkaRaftServer' })
    .info({}, '[KafkaRaftServer nodeId=1] Kafka Server started');
  logger.warn({ topic: 'a b', offset: 7n, of: { x: 1n } }, 'odd');
  logger.debug({}, 'below the level');
  assert.deepEqual(lines, [
    '[2026-01-31 12:00:00,007] INFO [KafkaRaftServer nodeId=1] Kafka Server started (kafka.server.KafkaRaftServer)\n',
    '[2026-01-31 12:00:00,007] WARN odd topic="a b" offset=7 of={"x":"1"}\n',
  ]);
});

test('prettyFormat prints an error below its line, with its location unless the output is a terminal', () => {
  const { lines, logger } = collect(prettyFormat(false));
  const error = new Error('no');
  error.stack = 'Error: no\n    at somewhere (file:///a/b.mjs:1:2)\n    at /a/c.mjs:3:4';
  logger.error({ component: 'log', error }, 'failed');
  logger.warn({ error: new StateError('the log is closed') }, 'failed');
  assert.deepEqual(lines, [
    '12:00:00.007 ERROR log  failed\nError: no\n  in somewhere (b.mjs:1:2) < c.mjs:3:4\n',
    '12:00:00.007 WARN  failed\nthe log is closed\n',
  ]);
  const terminal = collect(kafkaFormat(true));
  terminal.logger.error({ error }, 'failed');
  assert.deepEqual(terminal.lines, ['[2026-01-31 12:00:00,007] ERROR failed\nError: no\n']);
  const coloured = collect(prettyFormat(true));
  coloured.logger.info({}, 'x');
  assert.deepEqual(coloured.lines, ['\u001b[2m12:00:00.007\u001b[0m \u001b[32mINFO \u001b[0m x\n']);
});
