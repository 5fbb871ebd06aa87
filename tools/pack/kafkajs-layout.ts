/**
 * Gives `@skarab/kafkajs` the files of kafkajs that applications and tracing libraries load directly, so that it can be
 * installed under that name.
 */
import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';

const ERRORS = `{
  ...Object.fromEntries(Object.entries(library).filter(([name]) => name.startsWith('KafkaJS'))),
  isKafkaJSError: (error) => error instanceof library.KafkaJSError,
  isRebalancing: ({ type }) => ['REBALANCE_IN_PROGRESS', 'NOT_COORDINATOR_FOR_GROUP', 'ILLEGAL_GENERATION'].includes(type),
}`;

/**
 * Datadog's tracer wraps the exports of this file and of the two that it loads. New Relic's looks for a class with this
 * name and with a constructor in its source.
 */
const CLIENT = `class Client extends library.Kafka {
  constructor(config) {
    super(config);
  }
};

Object.assign(library.Kafka.factories, { createConsumer: require('./consumer'), createProducer: require('./producer') })`;

/** What each file exports, as an expression with the exports of the bundle as `library`. */
const FILES: Readonly<Record<string, string>> = {
  'src/index.js': CLIENT,
  'src/consumer/index.js': 'library.Kafka.factories.createConsumer',
  'src/producer/index.js': 'library.Kafka.factories.createProducer',
  'src/errors.js': ERRORS,
  'src/loggers/index.js': '{ LEVELS: library.logLevel }',
  'src/consumer/assignerProtocol.js': 'library.AssignerProtocol',
  'src/consumer/assigners/index.js': 'library.PartitionAssigners',
  'src/producer/partitioners/index.js': 'library.Partitioners',
  'src/protocol/message/compression/index.js': '{ Types: library.CompressionTypes, Codecs: library.CompressionCodecs }',
};

/** Returns the manifest. It has no `exports`, because these would hide the files, or require their full names. */
export function withKafkajsLayout(manifest: object, names: readonly string[], target: string): object {
  renameSync(join(target, 'index.js'), join(target, 'library.js'));
  for (const [path, exported] of Object.entries(FILES)) {
    const file = join(target, path);
    mkdirSync(dirname(file), { recursive: true });
    const library = relative(dirname(file), join(target, 'library.js')).replaceAll('\\', '/');
    writeFileSync(file, `'use strict';\nconst library = require('${library}');\n\nmodule.exports = ${exported};\n`);
  }

  mkdirSync(join(target, 'types'));
  writeFileSync(join(target, 'types/index.d.ts'), "export * from '../index';\n");

  // Without `exports`, Node.js detects the named exports from the last line, which never runs.
  const index = `'use strict';

module.exports = { ...require('./library.js'), Kafka: require('./src') };

0 && (module.exports = { ${names.join(', ')} });
`;
  writeFileSync(join(target, 'index.js'), index);
  for (const unused of ['index.mjs', 'index.d.mts']) rmSync(join(target, unused));
  const { exports: _, ...rest } = manifest as { readonly exports?: unknown };
  return rest;
}
