/** Runs one of Kafka's system tests in namespaces of its own, and records the result. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, realpathSync, rmSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { findFailure, type Result, writeResult } from './result.ts';

/** A line of tests.txt. */
export interface SystemTest {
  readonly name: string;
  readonly cores: string;
  readonly method: string;
  readonly parameters: string;
}

export interface Settings {
  readonly kafkaCheckout: string;
  /** Undefined if JVM Kafka is tested. */
  readonly skarabCheckout: string | undefined;
  /** The directory of tests/interop/install. */
  readonly software: string;
  readonly jvmKafka: string;
  readonly timeoutFactor: number;
  readonly minutes: number;
}

/** Replaces the content of `directory` with the logs and the result of a new run. */
export async function runTest(test: SystemTest, directory: string, settings: Settings): Promise<Result> {
  const skarab = settings.skarabCheckout && realpathSync(settings.skarabCheckout);
  const commit = skarab ? describeCommit(skarab) : 'JVM Kafka';
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });

  const startMs = performance.now();
  const isFinished = await runDucktape(test, directory, { ...settings, skarabCheckout: skarab });
  const result = {
    failure: isFinished ? findFailure(directory) : `The test did not end within ${settings.minutes} minutes.`,
    seconds: Math.round((performance.now() - startMs) / 1000),
    commit,
    timeoutFactor: settings.timeoutFactor,
    load: Math.round(loadavg()[0]!),
  };

  rmSync(join(directory, 'opt'), { recursive: true, force: true, maxRetries: 5 });
  writeResult(directory, result);
  return result;
}

function describeCommit(checkout: string): string {
  return execFileSync('git', ['describe', '--always', '--dirty', '--exclude=*'], { cwd: checkout }).toString().trim();
}

/** Returns false if the test was killed at its time limit. All its processes end with their PID namespace. */
async function runDucktape(test: SystemTest, directory: string, settings: Settings): Promise<boolean> {
  const output = openSync(join(directory, 'output.log'), 'w');
  const namespaces = ['--net', '--mount', '--pid', '--fork', '--mount-proc', '--kill-child'];
  const method = join(settings.kafkaCheckout, 'tests/kafkatest/tests', test.method);
  const ducktape = [join(import.meta.dirname, 'driver.sh'), method, '--parameters', test.parameters];
  // With setpriv, the test also ends if this process is interrupted or killed.
  const driver = spawn('setpriv', ['--pdeathsig=KILL', 'unshare', ...namespaces, ...ducktape], {
    cwd: directory,
    stdio: ['ignore', output, output],
    timeout: settings.minutes * 60_000,
    killSignal: 'SIGKILL',
    env: {
      PATH: process.env['PATH'],
      KAFKA_CHECKOUT: settings.kafkaCheckout,
      TESTED_CHECKOUT: settings.skarabCheckout,
      SOFTWARE: settings.software,
      JVM_KAFKA: settings.jvmKafka,
      TIMEOUT_FACTOR: String(settings.timeoutFactor),
      SKARAB_CORES: test.cores,
    },
  });
  closeSync(output);
  await once(driver, 'exit');
  return !driver.killed;
}
