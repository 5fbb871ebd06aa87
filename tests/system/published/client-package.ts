/**
 * Tests the package @skarab/client as users install it: with both kinds of modules, on the oldest supported Node, and
 * with its types.
 */
import assert from 'node:assert/strict';
import { readFile, stat, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { startBroker } from '@skarab/testing';
import { runProgram, scratchDirectory } from '../../interop/harness.ts';
import { createProject, nodePackage, type Tarballs } from './packed-packages.ts';

const PRODUCES = `
  const producer = new Kafka({ bootstrapServers: process.argv[2] }).producer({ compression: 'zstd' });
  producer.send({ topic: 'orders', value: 'x' }).then(({ topic }) => { console.log(topic); return producer.close(); });`;
/** Loads the runtime for Protobuf and the validator for JSON Schema, which are not part of the bundle. */
const SERIALIZES = `
  const registry = new SchemaRegistry({ url: 'http://a', fetch: async () => Response.json({ id: 1 }) });
  const serdes = [protobuf({ registry, schema: 'message M { optional string a = 1; }' }), jsonSchema({ registry, schema: 'true' })];
  Promise.all(serdes.map((serde) => serde.serialize({ a: 'x' }, { topic: 't', isKey: false })))
    .then((fields) => console.log(fields.map((field) => field.length).join()));`;
const TYPED = `
  import { json, Kafka, type RecordMetadata, text } from '@skarab/client';
  import { avro, SchemaRegistry } from '@skarab/serde';
  const registry = new SchemaRegistry({ url: 'http://a' });
  const orders = new Kafka({ bootstrapServers: 'a:1' }).producer({ value: avro<{ id: number }>({ registry }) });
  // @ts-expect-error: the type argument determines the type.
  orders.write({ topic: 't', value: { id: 'x' } });
  const producer = new Kafka({ bootstrapServers: 'a:1' }).producer({ key: text, value: json<{ id: number }>() });
  export const sent: Promise<RecordMetadata> = producer.send({ topic: 't', key: 'k', value: { id: 1 } });
  // @ts-expect-error: the serde determines the type.
  producer.write({ topic: 't', value: 'text' });`;

/** Each with what a bundle of it prints. */
const BUNDLED = {
  'required.cjs': 'orders\n',
  'imported.mjs': 'orders\n',
  'kafkajs.cjs': '[{"topicName":"orders","partition":0,"errorCode":0}]\n',
  'producer.mjs': 'orders\n',
  'kafkajs.mjs': '[{"topicName":"orders","partition":0,"errorCode":0}]\n',
};
const KAFKAJS = `
  const producer = new Kafka({ brokers: [process.argv[2]] }).producer();
  producer.connect()
    .then(() => producer.send({ topic: 'orders', messages: [{ value: 'x' }] }))
    .then(([{ topicName, partition, errorCode }]) => {
      console.log(JSON.stringify([{ topicName, partition, errorCode }]));
      return producer.disconnect();
    });`;

/** Also tests @skarab/serde. `libraries` is the project from `createLibraryProject`. */
export async function testClientPackage(t: TestContext, tarballs: Tarballs, libraries: string): Promise<void> {
  await t.test(
    'the client and serdes work with both kinds of modules, and the types of all libraries fit together',
    async () => {
      await using broker = await startBroker();
      const project = libraries;
      const files = {
        'serde.cjs': `const { jsonSchema, protobuf, SchemaRegistry } = require('@skarab/serde');${SERIALIZES}`,
        'serde.mjs': `import { jsonSchema, protobuf, SchemaRegistry } from '@skarab/serde';${SERIALIZES}`,
        'required.cjs': `const { Kafka } = require('@skarab/client');${PRODUCES}`,
        'imported.mjs': `import { Kafka } from '@skarab/client';${PRODUCES}`,
        'misspelled.cjs': `new (require('@skarab/client').Kafka)({ bootstrapServer: 'a:1' });`,
        'typed.mts': TYPED,
      };
      for (const [name, text] of Object.entries(files)) await writeFile(join(project, name), text);

      const node = join(project, 'node_modules', nodePackage, 'bin', 'node');
      for (const file of ['required.cjs', 'imported.mjs']) {
        const { code, stdout, stderr } = await runProgram(node, [join(project, file), broker.bootstrapServers], {});
        assert.deepEqual([code, stdout], [0, 'orders\n'], stderr);
      }

      const { stderr: printed } = await runProgram(node, [join(project, 'misspelled.cjs')], {});
      assert.match(printed, /ConfigError: Unknown option bootstrapServer; did you mean bootstrapServers\?/);
      assert.ok(printed.length < 5000, `prints ${printed.length} characters for an error that nobody catches`);

      for (const file of ['serde.cjs', 'serde.mjs']) {
        const { stdout, stderr } = await runProgram(node, [join(project, file)], {});
        assert.equal(stdout, '9,14\n', stderr);
      }

      const strict = ['--noEmit', '--strict', '--skipLibCheck', 'false', '--target', 'es2022', '--module', 'nodenext'];
      const tsc = join(project, 'node_modules', '.bin', 'tsc');
      const { code, stdout } = await runProgram(tsc, [...strict, 'typed.mts', 'together.mts'], { cwd: project });
      assert.equal(code, 0, stdout);
    },
  );

  await t.test(
    'the first pages work as printed after npm init -y, and errors have the names of the sources',
    async (t) => {
      await using broker = await startBroker();
      const project = await scratchDirectory(t);
      const env = {
        ...process.env,
        PATH: `${dirname(process.execPath)}:${process.env['PATH']}`,
        KAFKA_BOOTSTRAP_SERVERS: broker.bootstrapServers,
      };

      const run = async (command: string): Promise<string> => {
        const { code, stdout, stderr } = await runProgram('bash', ['-ec', command], {
          cwd: project,
          env,
          timeoutMs: 120_000,
        });
        assert.equal(code, 0, stderr);
        return stdout;
      };

      await run(`npm init -y; npm install ${tarballs['@skarab/client']} ${tarballs['@skarab/kafkajs']}`);
      for (const page of [
        new URL('../../../docs/client/README.md', import.meta.url),
        join(project, 'node_modules/@skarab/client/README.md'),
      ]) {
        const text = await readFile(page, 'utf8');
        const [, name, code] = /`([\w.]+)`:\n\n```ts\n(.*?)```/s.exec(text)!;
        await writeFile(join(project, name!), code!);
        const commands = [...text.matchAll(/^(?:npm pkg|node) .*/gm)].join('\n');
        assert.match(await run(`npm pkg set type=commonjs\n${commands}`), /written to partition 0/);
      }

      const misuse = "new (require('@skarab/kafkajs').Kafka)({}).consumer({ groupId: 'g', partitionAssigners: [7] })";
      assert.match(
        await run(`node --input-type=commonjs -e "try { ${misuse} } catch (e) { console.log(e.message) }"`),
        /^assigner is not/,
      );
    },
  );

  await t.test('applications can be bundled, without the clients that they do not use', async (t) => {
    await using broker = await startBroker();
    const packages = { '@skarab/client': tarballs['@skarab/client']!, '@skarab/kafkajs': tarballs['@skarab/kafkajs']! };
    const project = await createProject(
      t,
      { ...packages, esbuild: '0.28.1' },
      {
        'required.cjs': `const { Kafka } = require('@skarab/client');${PRODUCES}`,
        'imported.mjs': `import { Kafka } from '@skarab/client';${PRODUCES}`,
        'kafkajs.cjs': `const { Kafka } = require('@skarab/kafkajs');${KAFKAJS}`,
        'kafkajs.mjs': `import { Kafka } from '@skarab/kafkajs';${KAFKAJS}`,
        'producer.mjs': `import { Cluster, createProducer } from '@skarab/client';
          const producer = createProducer(new Cluster({ bootstrapServers: process.argv[2] }));
          console.log((await producer.send({ topic: 'orders', value: 'x' })).topic);
          await producer.close();`,
      },
    );
    const esbuild = join(project, 'node_modules', '.bin', 'esbuild');
    const sizes: number[] = [];

    for (const [file, expected] of Object.entries(BUNDLED)) {
      // Far away from the packages, under a name that one of them uses, too.
      const bundle = join(await scratchDirectory(t), 'bundle.js');
      const format = file === 'producer.mjs' || file === 'kafkajs.mjs' ? 'esm' : 'cjs';
      await writeFile(
        join(dirname(bundle), 'package.json'),
        JSON.stringify({ type: format === 'esm' ? 'module' : 'commonjs' }),
      );

      const args = [
        join(project, file),
        '--bundle',
        '--minify',
        '--platform=node',
        `--format=${format}`,
        `--outfile=${bundle}`,
      ];
      const built = await runProgram(esbuild, args, { timeoutMs: 60_000 });
      assert.equal(built.code, 0, built.stderr);

      sizes.push((await stat(bundle)).size);
      const { code, stdout, stderr } = await runProgram(process.execPath, [bundle, broker.bootstrapServers], {});
      assert.deepEqual([code, stdout], [0, expected], `${file}: ${stderr}`);
    }

    const [all = 0, , , producer = 0] = sizes;
    assert.ok(producer < all * 0.6, `a producer alone takes ${producer} of ${all} bytes`);
  });
}
