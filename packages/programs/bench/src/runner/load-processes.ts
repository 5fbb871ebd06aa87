/**
 * Starts the load processes, and warms them up against the null broker so that their code is compiled before the first
 * measurement.
 */
import { LineProcess, type Options } from '../process/line-process.ts';
import type { LoadProcesses } from '../scenarios/scenario.ts';
import { nullSystem } from '../systems/catalogue.ts';
import type { JvmInstallation } from '../systems/jvm-installation.ts';
import { rawLoadProgram } from '../systems/repository.ts';
import { Server } from '../systems/server.ts';

const TIMEOUT_MS = 120_000;
const PARTITIONS = 12;

export interface RunningLoads extends LoadProcesses {
  close(): Promise<void>;
}

/** Starts the load processes, and runs each kind of load for `seconds`. */
export async function startLoads(
  installation: JvmInstallation,
  workDirectory: string,
  seconds: number,
): Promise<RunningLoads> {
  const loads = await spawnLoads(installation);
  try {
    await warmUp(loads, workDirectory, seconds);
  } catch (error) {
    await loads.close();
    throw error;
  }
  return loads;
}

async function spawnLoads(installation: JvmInstallation): Promise<RunningLoads> {
  const driver = await LineProcess.start('the Java driver', await installation.driver());
  const raw = await LineProcess.start('the raw load generator', { program: process.execPath, args: [rawLoadProgram] });
  return {
    driver,
    raw,
    close: async () => {
      await driver.close();
      await raw.close();
    },
  };
}

async function warmUp({ driver, raw }: LoadProcesses, workDirectory: string, seconds: number): Promise<void> {
  await using server = await Server.create(nullSystem, workDirectory);
  await server.start();
  const topic = 'warm-up';
  await server.createTopic(topic, PARTITIONS);
  const options: Options = { bootstrap: server.bootstrap, topic, partitions: PARTITIONS, seconds };
  await driver.run('produce', { ...options, size: 100 }, TIMEOUT_MS);
  await driver.run('produce', { ...options, size: 1024, compression: 'lz4' }, TIMEOUT_MS);
  await driver.run('produce', { ...options, size: 1024, clients: 4 }, TIMEOUT_MS);
  await driver.run('consume', { ...options, records: Math.ceil(seconds * 300_000) }, TIMEOUT_MS);
  await driver.run('closed-loop', { ...options, linger: 0 }, TIMEOUT_MS);
  await driver.run('open-loop', { ...options, rate: 10_000, linger: 0, follow: false }, TIMEOUT_MS);
  await raw.run('raw-produce', { ...options, size: 1024, connections: 4 }, TIMEOUT_MS);
  await raw.run('raw-fetch', { ...options, size: 1024, connections: 4 }, TIMEOUT_MS);
}
