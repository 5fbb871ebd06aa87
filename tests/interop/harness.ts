/**
 * Provides brokers, temporary directories and third-party software for tests.
 *
 * The broker under test is Skarab, started with the scripts in bin/. SKARAB_INTEROP_BROKER=jvm selects JVM Kafka
 * instead, which validates a new test. Brokers run on free ports and stop when the test ends.
 */

import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { THREADS_ENV } from '../harness/cluster/threads.ts';
import {
  type BrokerProcess,
  type Distribution,
  requireKafkaJvm,
  type SkippableTest,
  startBrokerProcess,
} from '../harness/kafka-jvm/jvm.ts';
import { isFullRun } from '../harness/time-limits.ts';
import type { Software } from './software.ts';

export { runProgram, type ToolResult, writeProperties } from '../harness/kafka-jvm/jvm.ts';
export type { BrokerProcess };

const root = join(dirname(fileURLToPath(import.meta.url)), '../..');

export const skarab: Distribution = { bin: (name) => join(root, 'bin', `${name}.sh`) };

/** Starts the broker under test. Returns undefined if the test is skipped. */
export async function startBrokerUnderTest(
  t: TestContext,
  properties: Readonly<Record<string, string>> = {},
): Promise<BrokerProcess | undefined> {
  const distribution = process.env['SKARAB_INTEROP_BROKER'] === 'jvm' ? await requireKafkaJvm(t) : skarab;
  if (distribution === undefined) return undefined;
  return startBroker(t, distribution, properties);
}

/** Starts a broker for a test. Returns undefined if the test is skipped. */
export type StartBroker = (properties?: Readonly<Record<string, string>>) => Promise<BrokerProcess | undefined>;

/**
 * Defines a test that runs on Skarab. In a full run, it also runs on JVM Kafka, which shows that its expectations are
 * right.
 */
export function testOnBoth(name: string, body: (t: TestContext, start: StartBroker) => Promise<void>): void {
  const isJvmOnly = process.env['SKARAB_INTEROP_BROKER'] === 'jvm';
  if (!isJvmOnly) test(name, (t) => body(t, (properties) => startBroker(t, skarab, properties)));
  if (!isJvmOnly && !isFullRun) return;
  test(`${name}, on the JVM’s broker`, async (t) => {
    const jvm = await requireKafkaJvm(t);
    if (jvm !== undefined) await body(t, (properties) => startBroker(t, jvm, properties));
  });
}

/** Like `testOnBoth`, and once more with TLS in network threads, as on every machine with four cores. */
export function testWithThreads(name: string, body: Parameters<typeof testOnBoth>[1]): void {
  testOnBoth(name, body);
  test(`${name}, with network threads`, (t) =>
    body(t, (properties) => startBroker(t, skarab, properties, THREADS_ENV)));
}

/** Starts a broker that stops when the test ends. */
export async function startBroker(
  t: TestContext,
  distribution: Distribution,
  properties: Readonly<Record<string, string>> = {},
  env: Readonly<Record<string, string>> = {},
): Promise<BrokerProcess> {
  const broker = await startBrokerProcess(distribution, { properties, env });
  t.after(() => broker.stop());
  return broker;
}

/** Returns a temporary directory that is removed when the test ends. */
export async function scratchDirectory(t: TestContext): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'foreign-'));
  t.after(() => rm(directory, { recursive: true, force: true, maxRetries: 5 }));
  return directory;
}

/** The programs installed by tests/interop/install. */
export interface ThirdPartySoftware {
  /** The class path of Kafka 3.9. */
  readonly kafka3: string;
  /** What Kafka's MiniKdc needs on the class path besides Kafka. */
  readonly miniKdc: string;
  readonly kcat: string;
  readonly python: string;
  readonly opa: string;
  /** The class path of Open Policy Agent's plugin for JVM Kafka. */
  readonly opaPlugin: string;
  /** The `node_modules` with the clients of schema registries. */
  readonly registries: string;
  /** The `node_modules` with CycloneDX's validator. */
  readonly sbom: string;
  readonly actionlint: string;
  /** The directory with cosign, skopeo, gh and helm. */
  readonly publishingTools: string;
  /** The `node_modules` with Verdaccio and Sigstore's mock services. */
  readonly publishingModules: string;
  /** The server of Sigstore's transparency log. */
  readonly rekor: string;
  readonly grpcurl: string;
  /** The directory with Connect's conformance runner and its .proto files. */
  readonly rpc: string;
  /** The directory with the programs of PostgreSQL 15. */
  readonly postgres15: string;
  /** The directory with the programs of the newest PostgreSQL. */
  readonly postgresNewest: string;
  /** The `plugin.path` with Debezium's connector for PostgreSQL. */
  readonly debezium: string;
  /** The program of SeaweedFS. */
  readonly weed: string;
  readonly duckdb: string;
  /**
   * The directory with the programs of Kubernetes and Helm in its `bin`. With KUBECONFIG, kubectl and helm may be on
   * the PATH instead.
   */
  readonly kubernetes: string;
  /** The class path of Aiven's plugin for tiered storage, with its store in a directory. */
  readonly aiven: string;
  /** The script of Azurite's blob service. */
  readonly azurite: string;
  /** The program of gcp-storage-emulator. */
  readonly gcs: string;
  /** A Python that has pyarrow. */
  readonly pyarrow: string;
  /** A Python with PyIceberg, DuckDB and chDB, the class path of Iceberg, and the `plugin.path` with its sink. */
  readonly iceberg: { readonly python: string; readonly classPath: string; readonly pluginPath: string };
  /** The command-line client of Cruise Control. */
  readonly cccli: string;
  /** The program of Docker Compose. */
  readonly compose: string;
  /** The class path of Testcontainers for Java. */
  readonly testcontainers: string;
  /** Returns the path of one of our Go programs. */
  go(program: string): string;
}

/**
 * Returns third-party software. If it is not installed, skips the test and returns undefined.
 *
 * @throws Error if CI=true.
 */
export async function requireThirdParty(t: SkippableTest, what: Software): Promise<ThirdPartySoftware | undefined> {
  const { cache, isInstalled } = await findInstallation(what);

  if (isInstalled) {
    return {
      kafka3: join(cache, 'kafka-3', '*'),
      miniKdc: ['main', 'server'].map((part) => join(cache, 'minikdc', part, '*')).join(':'),
      kcat: 'kcat',
      python: join(cache, 'python', 'bin', 'python'),
      opa: join(cache, 'opa', 'bin', 'opa'),
      opaPlugin: join(cache, 'opa-plugin', '*'),
      registries: join(cache, 'registries', 'node_modules'),
      sbom: join(cache, 'sbom', 'node_modules'),
      actionlint: join(cache, 'actionlint', 'bin', 'actionlint'),
      publishingTools: join(cache, 'publishing-tools', 'bin'),
      publishingModules: join(cache, 'publishing', 'node_modules'),
      rekor: join(cache, 'rekor', 'posix'),
      grpcurl: join(cache, 'grpcurl', 'bin', 'grpcurl'),
      rpc: join(cache, 'rpc'),
      postgres15: join(cache, 'postgres-15', 'bin'),
      postgresNewest: join(cache, 'postgres', 'bin'),
      debezium: join(cache, 'debezium'),
      weed: join(cache, 'weed', 'bin', 'weed'),
      duckdb: join(cache, 'duckdb', 'bin', 'duckdb'),
      kubernetes: join(cache, 'kubernetes'),
      aiven: join(cache, 'aiven', '*'),
      azurite: join(cache, 'azurite', 'node_modules', '.bin', 'azurite-blob'),
      cccli: join(cache, 'cccli', 'bin', 'cccli'),
      pyarrow: join(cache, 'pyarrow', 'bin', 'python'),
      iceberg: {
        python: join(cache, 'iceberg-python', 'bin', 'python'),
        classPath: join(cache, 'iceberg-java', '*'),
        pluginPath: join(cache, 'iceberg-plugins'),
      },
      gcs: join(cache, 'gcs', 'bin', 'gcp-storage-emulator'),
      compose: join(cache, 'docker-compose', 'bin', 'docker-compose'),
      testcontainers: join(cache, 'testcontainers', '*'),
      go: (program) => join(cache, 'go', program),
    };
  }

  const message = `${what} is not installed, or its installation is out of date. Run: npm run test:install -- ${what}`;
  if (process.env['CI'] === 'true') throw new Error(message);
  t.skip(message);
  return undefined;
}

async function findInstallation(what: Software): Promise<{ cache: string; isInstalled: boolean }> {
  const { stdout, stderr } = await promisify(execFile)(join(root, 'tests/interop/install'), ['--check', what]);
  return { cache: stdout.trim(), isInstalled: !stderr.includes('not installed') };
}
