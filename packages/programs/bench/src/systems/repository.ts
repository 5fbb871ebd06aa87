/**
 * Paths in this repository. The package is never installed elsewhere.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';

const root = join(import.meta.dirname, '../../../../..');

/**
 * Skarab's versions of Kafka's scripts. They run the bundle if it is newer than all sources, and otherwise the sources.
 */
export const skarabScripts = {
  storage: join(root, 'bin/kafka-storage.sh'),
  serverStart: join(root, 'bin/kafka-server-start.sh'),
};

/** The `skarab` command. Like the scripts, it runs the bundle or the sources. */
export const skarabProgram = join(root, 'bin/skarab');

/** Describes whether the scripts run the bundle or the sources. The description includes the bundle's build time. */
export function describeSkarab(): string {
  const bundle = join(root, 'dist/skarab.mjs');
  if (!existsSync(bundle)) return 'the sources';
  return `${relative(root, bundle)}, built ${statSync(bundle).mtime.toISOString()}, unless a source is newer`;
}

/** Returns the short hash of the commit, with `-dirty` if a package has uncommitted changes. */
export function describeCommit(): string {
  const git = (...args: string[]): string => String(spawnSync('git', args, { cwd: root }).stdout ?? '').trim();
  const isDirty = git('status', '--porcelain', 'packages') !== '';
  return `${git('rev-parse', '--short', 'HEAD') || 'unknown'}${isDirty ? '-dirty' : ''}`;
}

export const kafkaJvmScript = join(root, 'tests/harness/kafka-jvm/kafka-jvm');
export const interopInstaller = join(root, 'tests/interop/install');
export const javaSources = join(root, 'packages/programs/bench/java');
export const nullBrokerProgram = join(root, 'packages/programs/bench/src/null-broker/main.ts');
export const rawLoadProgram = join(root, 'packages/programs/bench/src/load/main.ts');
export const clientDriverProgram = join(root, 'packages/programs/bench/src/clients/driver-process.ts');
export const proposalProgram = join(root, 'packages/programs/bench/src/rebalancer/proposal-process.ts');
export const confluentInstaller = join(root, 'packages/programs/bench/install-confluent');
export const clientSource = join(root, 'packages/clients/client/src/index.ts');
export const clientLoader = join(root, 'tools/pack/load-bundle.cjs');
export const clientBundleDirectory = join(root, 'dist/bench-client');
export const bundler = join(root, 'node_modules/.bin/rolldown');
export const failoverProgram = join(root, 'tests/system/durability/failover/main.ts');
export const connectProgram = join(root, 'tests/interop/connect/speed/main.ts');
export const consoleProgram = join(root, 'tests/interop/console/speed/main.ts');
export const streamsProgram = join(root, 'tests/interop/streams/speed/main.ts');
export const tieringProgram = join(root, 'tests/interop/tiered/speed/main.ts');
export const imagesProgram = join(root, 'tests/interop/containers/speed/main.ts');
export const resultsDirectory = join(root, 'bench-results');
export const publishedFile = join(root, 'docs/benchmarks.json');
export const resultsPage = join(root, 'docs/benchmarks.md');
export const docsProgram = join(root, 'tools/docs/main.ts');
