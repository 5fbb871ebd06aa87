/** Checks the `@example` blocks of the DSL. tools/reference/docstrings.ts requires one on every method. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { createFixtures } from './example-fixtures.ts';

const ROOT = join(import.meta.dirname, '../../../..');
const DSL = join(import.meta.dirname, '../src/dsl');

interface Example {
  /** The file and line of the `@example` tag. */
  readonly location: string;
  readonly code: string;
}

const examples = readdirSync(DSL).flatMap((file): Example[] => {
  const source = readFileSync(join(DSL, file), 'utf8');
  return [...source.matchAll(/@example\n(.*?)\*\//gs)].map((match) => ({
    location: `${file}:${source.slice(0, match.index).split('\n').length}`,
    code: match[1]!.replaceAll(/^ *\* ?/gm, ''),
  }));
});

/**
 * Writes a project with one module per example, and returns its directory. It is inside the repository, where tsc finds
 * Node's types.
 */
function writeProject(t: TestContext): string {
  mkdirSync(join(ROOT, '.cache'), { recursive: true });
  const directory = mkdtempSync(join(ROOT, '.cache/dsl-examples-'));
  t.after(() => rmSync(directory, { recursive: true }));

  const parameter = `{ ${Object.keys(createFixtures()).join(', ')} }: ReturnType<typeof createFixtures>`;
  for (const example of examples) {
    // The inner block lets an example shadow a fixture.
    const module = `
      import type { createFixtures, Customer, Order, Product } from '../../packages/clients/streams/test/example-fixtures.ts';
      export default async (${parameter}) => { { ${example.code} } };`;
    writeFileSync(join(directory, fileNameOf(example)), module);
  }

  const compilerOptions = { noUnusedLocals: false, noUnusedParameters: false };
  const project = { extends: '../../tsconfig.json', compilerOptions, include: ['*.ts'] };
  writeFileSync(join(directory, 'tsconfig.json'), JSON.stringify(project));
  return directory;
}

const fileNameOf = ({ location }: Example): string => `${location.replace('.ts:', '-line-')}.ts`;

test('the examples of the DSL compile', (t) => {
  assert.ok(examples.length > 50, `found only ${examples.length} examples`);
  const tsc = join(ROOT, 'node_modules/typescript/bin/tsc');
  const { status, stdout, stderr } = spawnSync(process.execPath, [tsc, '-p', writeProject(t)], { encoding: 'utf8' });
  assert.equal(status, 0, stdout + stderr);
});

test('the examples of the DSL build valid topologies', async (t) => {
  const directory = writeProject(t);
  // An example that starts an application would need a broker.
  for (const example of examples.filter(({ code }) => !code.includes('startStreams('))) {
    const { default: run } = await import(pathToFileURL(join(directory, fileNameOf(example))).href);
    const fixtures = createFixtures();
    await assert.doesNotReject(async () => {
      await run(fixtures);
      fixtures.app.plan('example');
    }, example.location);
  }
});
