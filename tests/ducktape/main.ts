/** Runs Apache Kafka's own system tests on Skarab, one at a time. See README.md. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { formatResults, readResult } from './result.ts';
import { runTest, type SystemTest } from './run-test.ts';

const USAGE = `Usage: npm run test:ducktape -- --kafka CHECKOUT [OPTION…] [NAME…]

Runs the named tests of tests/ducktape/tests.txt, or all of them, except those that already have a result.

  --kafka DIRECTORY     a checkout of Apache Kafka; it need not be built
  --results DIRECTORY   for results and logs (default: .cache/ducktape/skarab, or .cache/ducktape/jvm)
  --again               also run the tests that have a result
  --jvm                 test the brokers and tools of JVM Kafka instead
  --skarab DIRECTORY    the built checkout to test (default: this one)
  --timeout-factor N    multiplies the timeouts with which the tests wait for a condition (default: 1)
  --minutes N           a test fails if it takes longer (default: 30)
  --report              run nothing, and print the results as a table`;

const root = join(import.meta.dirname, '../..');
const { values: options, positionals: names } = parseArgs({
  allowPositionals: true,
  options: {
    kafka: { type: 'string' },
    results: { type: 'string' },
    again: { type: 'boolean' },
    jvm: { type: 'boolean' },
    skarab: { type: 'string', default: root },
    'timeout-factor': { type: 'string', default: '1' },
    minutes: { type: 'string', default: '30' },
    report: { type: 'boolean' },
    help: { type: 'boolean' },
  },
});

function exitWith(message: string): never {
  console.error(message);
  process.exit(2);
}

function selectTests(): SystemTest[] {
  const lines = readFileSync(join(import.meta.dirname, 'tests.txt'), 'utf8').split('\n');
  const all = lines
    .filter((line) => /^\w/.test(line))
    .map((line) => {
      const [name, cores, method, parameters] = line.split(' ') as [string, string, string, string];
      return { name, cores, method, parameters };
    });
  if (names.length === 0) return all;
  return names.map((name) => all.find((test) => test.name === name) ?? exitWith(`tests.txt has no test ${name}.`));
}

function outputOf(script: string, ...args: string[]): string {
  return execFileSync(join(root, script), args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] }).trim();
}

async function runTests(kafkaCheckout: string): Promise<void> {
  if (!existsSync(join(kafkaCheckout, 'tests/kafkatest'))) exitWith(`${kafkaCheckout} is not a checkout of Kafka.`);
  if (process.getuid?.() !== 0) exitWith('These tests need root on Linux, because each node has its own namespaces.');
  const settings = {
    kafkaCheckout,
    skarabCheckout: options.jvm ? undefined : options.skarab,
    software: outputOf('tests/interop/install', 'kafka', 'minikdc', 'ducktape'),
    jvmKafka: outputOf('tests/harness/kafka-jvm/kafka-jvm', 'home'),
    timeoutFactor: Number(options['timeout-factor']),
    minutes: Number(options.minutes),
  };

  for (const test of tests) {
    const directory = join(resultsDirectory, test.name);
    const { failure, seconds } =
      (!options.again && readResult(directory)) || (await runTest(test, directory, settings));
    console.log(`${test.name}: ${failure ? 'FAILED' : 'passed'} after ${seconds} s`);
    if (failure) {
      console.log(`  ${failure}\n  The logs are in ${directory}.`);
      process.exitCode = 1;
    }
  }
}

const tests = selectTests();
const resultsDirectory = resolve(options.results ?? join(root, '.cache/ducktape', options.jvm ? 'jvm' : 'skarab'));
if (options.help) console.log(USAGE);
else if (options.report) console.log(formatResults(resultsDirectory, tests));
else await runTests(resolve(options.kafka ?? exitWith(USAGE)));
