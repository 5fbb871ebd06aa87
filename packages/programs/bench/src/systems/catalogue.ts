/**
 * Defines the systems under test: Skarab, JVM Kafka, and the null broker. JVM Kafka runs either with the default heap
 * of its start script or with a small heap.
 */
import { availableParallelism } from 'node:os';
import { resolve } from 'node:path';
import { aivenProperties } from './aiven-plugin.ts';
import type { JvmInstallation } from './jvm-installation.ts';
import type { NodeFiles } from './node-files.ts';
import { nullBrokerProgram, skarabProgram, skarabScripts } from './repository.ts';
import { CLUSTER_ID, type SystemUnderTest } from './system.ts';

export const systemNames = [
  'skarab',
  'skarab-threads',
  'skarab-4-nodes',
  'jvm',
  'jvm-256m',
  'null',
  'baseline',
] as const;

export type SystemName = (typeof systemNames)[number];

const SKARAB_WARMUP_SECONDS = 20;

const formatArgs = ({ propertiesFile, formatOptions }: NodeFiles): string[] => [
  'format',
  '-c',
  propertiesFile,
  '-t',
  CLUSTER_ID,
  ...formatOptions,
];

/** Starts Skarab the way users do: through Skarab's versions of Kafka's scripts. */
export const skarabSystem: SystemUnderTest = {
  name: 'skarab',
  storesRecords: true,
  minWarmupSeconds: SKARAB_WARMUP_SECONDS,
  formatCommand: (files) => ({ program: skarabScripts.storage, args: formatArgs(files) }),
  startCommand: ({ propertiesFile }) => ({ program: skarabScripts.serverStart, args: [propertiesFile] }),
  storeProperties: async (store) => store.brokerProperties,
  onHost: (nodes) => skarabHost('skarab', nodes),
};

const skarabHost = (name: SystemName, nodes: number): SystemUnderTest => ({
  name,
  storesRecords: true,
  minWarmupSeconds: SKARAB_WARMUP_SECONDS,
  brokers: nodes,
  formatCommand: skarabSystem.formatCommand,
  startCommand: ({ propertiesFile }) => ({
    program: skarabProgram,
    args: ['broker', '--config', propertiesFile, '--nodes', String(nodes), '--log-format', 'kafka'],
  }),
});

/** Runs Skarab with the threads that it would use on eight cores, whatever this machine has. */
const threadedSystem: SystemUnderTest = {
  name: 'skarab-threads',
  storeProperties: skarabSystem.storeProperties!,
  storesRecords: true,
  minWarmupSeconds: SKARAB_WARMUP_SECONDS,
  formatCommand: skarabSystem.formatCommand,
  startCommand: ({ propertiesFile }) => ({
    program: 'env',
    args: ['SKARAB_CORES=8', skarabScripts.serverStart, propertiesFile],
  }),
};

/** Runs Skarab from another checkout, to measure the effect of a change. */
const baselineSystem = (directory: string): SystemUnderTest => ({
  name: 'baseline',
  storeProperties: skarabSystem.storeProperties!,
  storesRecords: true,
  minWarmupSeconds: SKARAB_WARMUP_SECONDS,
  formatCommand: (files) => ({ program: resolve(directory, 'bin/kafka-storage.sh'), args: formatArgs(files) }),
  startCommand: (files) => ({ program: resolve(directory, 'bin/kafka-server-start.sh'), args: [files.propertiesFile] }),
});

/**
 * Returns JVM Kafka's thread settings for all cores. Its defaults of 3 network threads and 8 I/O threads would leave a
 * large machine idle.
 */
function threadsForAllCores(): string[] {
  const cores = availableParallelism();
  const threads = [`num.network.threads=${Math.max(3, Math.ceil(cores / 2))}`, `num.io.threads=${Math.max(8, cores)}`];
  return threads.flatMap((setting) => ['--override', setting]);
}

const jvm = (name: SystemName, heap: string, installation: JvmInstallation, args: string[] = []): SystemUnderTest => ({
  name,
  storesRecords: true,
  minWarmupSeconds: 60,
  formatCommand: (files) => installation.tool('kafka.tools.StorageTool', formatArgs(files)),
  startCommand: ({ propertiesFile }) => installation.server('kafka.Kafka', heap, [propertiesFile, ...args]),
  storeProperties: (store, directory) => aivenProperties(installation, store.bucketUrl, directory),
  onHost: () => jvm(name, heap, installation, threadsForAllCores()),
});

/** The null broker. Also used to warm up clients. */
export const nullSystem: SystemUnderTest = {
  name: 'null',
  storesRecords: false,
  formatCommand: () => undefined,
  startCommand: ({ address }) => ({ program: process.execPath, args: [nullBrokerProgram, String(address.port)] }),
};

export function systemOf(name: SystemName, installation: JvmInstallation, baselineDirectory?: string): SystemUnderTest {
  switch (name) {
    case 'skarab':
      return skarabSystem;
    case 'skarab-threads':
      return threadedSystem;
    case 'skarab-4-nodes':
      return skarabHost(name, 4);
    case 'jvm':
      return jvm(name, '1g', installation);
    case 'jvm-256m':
      return jvm(name, '256m', installation);
    case 'null':
      return nullSystem;
    case 'baseline':
      if (baselineDirectory === undefined) throw new Error('the system baseline needs --baseline DIR');
      return baselineSystem(baselineDirectory);
  }
}
