import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LevelledLogger, LogLevels } from './log-levels.ts';
import { type Logger, silentLogger } from './logger.ts';

function recording(lines: string[]): Logger {
  const at = (level: string) => (_fields: object, message: string) => void lines.push(`${level} ${message}`);
  const logger: Logger = {
    ...silentLogger,
    debug: at('debug'),
    info: at('info'),
    warn: at('warn'),
    error: at('error'),
    child: () => logger,
  };
  return logger;
}

test('loggers without a level use that of root, and changes take effect immediately', () => {
  const lines: string[] = [];
  const levels = new LogLevels('INFO');
  const root = new LevelledLogger(recording(lines), levels);
  const raft = root.child({ component: 'raft' });
  const partition = raft.child({ partition: 3 });
  partition.debug({}, 'dropped');
  levels.set('raft', 'DEBUG');
  partition.debug({}, 'logged');
  root.debug({}, 'dropped');

  levels.set('root', 'ERROR');
  root.warn({}, 'dropped');
  raft.debug({}, 'still logged');
  levels.set('raft', undefined);
  raft.warn({}, 'dropped');
  levels.set('raft', 'FATAL');
  raft.error({}, 'dropped');
  root.error({}, 'logged');
  assert.deepEqual(lines, ['debug logged', 'debug still logged', 'error logged']);

  assert.deepEqual(levels.names(), [
    'root',
    'kafka.request.logger',
    'kafka.request',
    'kafka',
    'raft',
    'org.apache.kafka.raft',
    'org.apache.kafka',
    'org.apache',
    'org',
  ]);

  levels.set('root', undefined);
  assert.equal(levels.levelOf('root'), 'ERROR', 'root keeps its level');
});

test('LevelledLogger.over returns a logger that already has levels', () => {
  const logger = LevelledLogger.over(silentLogger);
  assert.equal(LevelledLogger.over(logger), logger);
  assert.equal(logger.levels.levelOf('root'), 'INFO');
});

test("the names of Kafka's loggers and their parents apply too", () => {
  const levels = new LogLevels('INFO');
  for (const name of ['raft', 'network', 'kafka.server.KafkaRaftServer']) levels.register(name);
  const all = (): string[] => ['raft', 'network', 'kafka.server.KafkaRaftServer'].map((name) => levels.levelOf(name));
  assert.deepEqual(
    ['kafka', 'org.apache.kafka', 'kafka.server', 'kafka.log', 'nonsense'].map((name) => levels.has(name)),
    [true, true, true, false, false],
  );
  levels.set('kafka', 'DEBUG');
  assert.deepEqual(all(), ['INFO', 'DEBUG', 'DEBUG']);
  levels.set('kafka.server', 'WARN');
  levels.set('org.apache.kafka', 'ERROR');
  assert.deepEqual(all(), ['ERROR', 'DEBUG', 'WARN']);
  levels.set('raft', 'TRACE');
  levels.set('kafka', undefined);
  assert.deepEqual(all(), ['TRACE', 'INFO', 'WARN']);
});
