/**
 * Selects what the gate runs after `npm test`: the system tier, one scripted path for each real component, and the
 * interop suites of the packages that changed last.
 *
 * The selection depends only on the commit and its history, never on the clock or the machine. A commit that changes
 * only documents selects what its parent selected.
 */
import { hash } from 'node:crypto';
import { basename } from 'node:path';
import type { Software } from '../../tests/interop/software.ts';
import type { Commit } from './changes.ts';
import { type Durations, expectedSeconds } from './durations.ts';
import type { Requirements } from './requirements.ts';
import { groupOf, tierOf } from './tiers.ts';

/** The files that run for every commit, by the component that each tests with. */
export const SMOKE_TESTS = {
  'Java client and tools': 'tests/interop/jvm-tools/produce-and-consume.test.ts',
  librdkafka: 'tests/interop/clients/kcat.test.ts',
  'a quorum with JVM Kafka': 'tests/interop/cluster/mixed.test.ts',
  PostgreSQL: 'tests/interop/connect/postgres/round-trip.test.ts',
  S3: 'tests/interop/connect/s3-sink.test.ts',
  'the browser': 'tests/interop/console/page.test.ts',
  'the executable': 'tests/interop/release/executable.test.ts',
};

/** The packages that each suite in tests/interop tests. A package's own `*.jvm.test.ts` needs no entry. */
export const SUITE_PACKAGES: Readonly<Record<string, readonly string[]>> = {
  clients: ['client', 'connections', 'gateway', 'kafkajs', 'protocol', 'schema-registry', 'schemas', 'serde'],
  cluster: ['broker', 'log', 'metadata', 'raft'],
  connect: [
    'connect',
    'connect-iceberg',
    'data-files',
    'connect-mirror',
    'connect-plugins',
    'connect-postgres',
    'connector',
    'replicator',
  ],
  'jvm-tools': ['broker', 'config', 'coordinator'],
  monitoring: ['telemetry'],
  rebalancer: ['rebalancer'],
  security: ['network', 'security'],
  shells: ['cli', 'command-line'],
  streams: ['streams'],
  tiered: ['object-store', 'tiered'],
};

/** The sum of the durations of the selected files. Three run at a time, so this is about five minutes. */
export const BUDGET_SECONDS = 900;

/** An installation runs alone, so it costs three times its wall time. */
const INSTALL_SECONDS = 90;

/** Software that needs root or takes minutes to install. Only `npm run test:full` runs its tests. */
const HEAVY: readonly Software[] = [
  'arm64',
  'compose',
  'debian',
  'kubernetes',
  'podman',
  'publishing',
  'rpc',
  'site-generator',
  'systemd',
  'testcontainers',
];

export interface GateInputs {
  /** The newest first. */
  readonly commits: readonly Commit[];
  readonly durations: Durations;
  readonly requirementsOf: (file: string) => Requirements;
}

export function gateFiles(all: readonly string[], { commits, durations, requirementsOf }: GateInputs): string[] {
  const selected = new Set([...all.filter((file) => tierOf(file) === 'system'), ...Object.values(SMOKE_TESTS)]);
  const installed = new Set(selected.values().flatMap((file) => requirementsOf(file).software));
  const candidates = all.filter((file) => tierOf(file) === 'interop' && isScripted(file, requirementsOf(file)));

  let leftSeconds = BUDGET_SECONDS;
  for (const commit of commits) {
    for (const file of affectedBy(commit, candidates)) {
      const missing = requirementsOf(file).software.filter((name) => !installed.has(name));
      const seconds = expectedSeconds(file, durations) + missing.length * INSTALL_SECONDS;
      if (selected.has(file) || seconds > leftSeconds) continue;
      selected.add(file);
      for (const name of missing) installed.add(name);
      leftSeconds -= seconds;
    }
  }
  return [...selected].sort();
}

/** A seed does not replay real processes, so random tests with third-party programs belong to the exploration. */
function isScripted(file: string, { software, isSeeded }: Requirements): boolean {
  const startsServers = file.startsWith('tests/') || groupOf(file) === 'packages/server/broker';
  return !(isSeeded && startsServers) && !software.some((name) => HEAVY.includes(name));
}

/** Returns the changed tests, and then those of the changed code in an order that differs from commit to commit. */
function affectedBy(commit: Commit, candidates: readonly string[]): string[] {
  const groups = new Set(commit.files.filter((path) => !/\.(md|test\.ts)$/.test(path)).map(groupOf));
  const packages = [...groups].filter((group) => group.startsWith('packages/')).map((group) => basename(group));
  const isAffected = (file: string): boolean => {
    const tested = file.startsWith('tests/interop/') ? SUITE_PACKAGES[basename(groupOf(file))] : undefined;
    return groups.has(groupOf(file)) || packages.some((name) => tested?.includes(name));
  };

  const rank = (file: string): string => hash('sha256', commit.hash + file);
  const shuffled = candidates.toSorted((a, b) => (rank(a) < rank(b) ? -1 : 1));
  return [...shuffled.filter((file) => commit.files.includes(file)), ...shuffled.filter(isAffected)];
}
