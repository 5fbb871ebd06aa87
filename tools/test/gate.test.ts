import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { test } from 'node:test';
import { SOFTWARE, type Software } from '../../tests/interop/software.ts';
import { BUDGET_SECONDS, gateFiles, SMOKE_TESTS, SUITE_PACKAGES } from './gate.ts';
import { requirementsFinder, runsOn } from './requirements.ts';
import { testFiles } from './tiers.ts';

const root = resolve(import.meta.dirname, '../..');

const SUITES: Record<string, { seconds: number; software?: Software[]; isSeeded?: boolean }> = {
  'packages/server/log/test/files.jvm.test.ts': { seconds: 10, isSeeded: true },
  'packages/server/broker/test/random.jvm.test.ts': { seconds: 10, isSeeded: true },
  'tests/interop/cluster/chaos.test.ts': { seconds: 10, isSeeded: true },
  'tests/interop/cluster/images.test.ts': { seconds: 10, software: ['podman'] },
  'tests/interop/cluster/roles.test.ts': { seconds: 10 },
  'tests/interop/security/tls.test.ts': { seconds: BUDGET_SECONDS - 10 },
  'tests/interop/tiered/stores.test.ts': { seconds: BUDGET_SECONDS - 10, software: ['azurite'] },
  'tests/long/soak.test.ts': { seconds: 10 },
  'tests/system/kills.test.ts': { seconds: 10_000 },
};

/**
 * Returns the names of the files that are selected besides the smoke tests, after commits that each change one file.
 */
function selectedAfter(...newestFirst: string[]): string {
  const files = gateFiles(Object.keys(SUITES), {
    commits: newestFirst.map((file) => ({ hash: file, files: [file] })),
    durations: Object.fromEntries(Object.entries(SUITES).map(([file, { seconds }]) => [file, seconds])),
    requirementsOf: (file) => ({ software: [], isSeeded: false, needsOwnProcess: false, ...SUITES[file] }),
  });
  for (const smokeTest of Object.values(SMOKE_TESTS)) assert.ok(files.includes(smokeTest));
  return files.flatMap((file) => (file in SUITES ? basename(file).split('.')[0] : [])).join();
}

test('selects the system tier always, and the scripted suites of a changed package that need no heavy software', () => {
  assert.equal(selectedAfter('README.md', 'packages/server/log/README.md'), 'kills');
  assert.equal(selectedAfter('packages/server/log/src/segment.ts'), 'files,roles,kills');
  assert.equal(selectedAfter('tests/interop/cluster/roles.test.ts'), 'roles,kills');
});

test('spends the budget on the newest changes first, and counts installations', () => {
  const [log, security] = ['packages/server/log/src/a.ts', 'packages/shared/security/src/a.ts'];
  assert.equal(selectedAfter(log, security), 'files,roles,kills');
  assert.match(selectedAfter(security, log), /^(files|roles),tls,kills$/);
  assert.equal(selectedAfter('packages/server/tiered/src/a.ts'), 'kills');
});

test('the smoke tests, suites and packages that the gate names exist', () => {
  const files = testFiles(root);
  for (const file of Object.values(SMOKE_TESTS)) assert.ok(files.includes(file), file);
  for (const [suite, packages] of Object.entries(SUITE_PACKAGES)) {
    assert.ok(
      files.some((file) => file.startsWith(`tests/interop/${suite}/`)),
      suite,
    );
    for (const name of packages) assert.equal(globSync(`packages/*/${name}`, { cwd: root }).length, 1, name);
  }
});

test('finds the software and the seeds that a file needs through its helpers', () => {
  const requirementsOf = requirementsFinder(root);
  assert.deepEqual(requirementsOf(SMOKE_TESTS.librdkafka).software, ['kcat']);
  assert.equal(requirementsOf(SMOKE_TESTS.librdkafka).isSeeded, false);
  assert.ok(requirementsOf('packages/shared/network/test/greedy-clients.test.ts').needsOwnProcess);
  assert.ok(requirementsOf(SMOKE_TESTS.PostgreSQL).software.includes('postgres-newest'));
  assert.ok(requirementsOf('packages/programs/sim/test/sweeps.system.test.ts').isSeeded);
});

test('the install script has a function for each name of software', () => {
  const script = readFileSync(join(root, 'tests/interop/install'), 'utf8');
  const names = Array.from(script.matchAll(/^install_(\w+)\(\)/gm), ([, name]) => name!.replaceAll('_', '-'));
  assert.deepEqual(names.sort(), [...SOFTWARE, 'kafka', 'streams-driver'].sort());
});

test('a file that needs bash or Linux is left out only where that is missing', () => {
  const platforms = (text: string) => (['linux', 'darwin', 'win32'] as const).filter((one) => runsOn(one, text)).join();
  assert.deepEqual(['', '// Needs bash.', '// Needs Linux.'].map(platforms), [
    'linux,darwin,win32',
    'linux,darwin',
    'linux',
  ]);
});
