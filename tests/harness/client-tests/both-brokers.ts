/**
 * Defines tests that need one broker. Each gets a new Skarab in its process. tests/interop/clients/client-tests.test.ts
 * runs them again on one JVM Kafka, which they share with those of @skarab/kafkajs: give topics, groups and
 * transactions names that no other test has.
 */
import { type TestContext, test } from 'node:test';
import { startBroker } from '@skarab/testing';
import { isTimedRun } from '../time-limits.ts';
import { type AnyBroker, type FaultyBroker, LISTENERS, newBrokerConfig } from './any-broker.ts';
import { FaultyJvmBroker, type JvmAccess, JvmBroker } from './jvm-broker.ts';

/** The environment variable with the `JvmAccess` of the shared broker, as JSON. */
export const JVM_VARIABLE = 'SKARAB_TEST_JVM_BROKER';
/** The suffixes of the test names in the run on JVM Kafka. */
export const JVM_SUFFIXES = { together: ', on the JVM’s broker', alone: ', alone on the JVM’s broker' };

const variable = process.env[JVM_VARIABLE];
const shared = variable === undefined ? undefined : (JSON.parse(variable) as JvmAccess);

/**
 * Scales a time limit of a test. The limit is longer on machines that may be busy, which excludes timed runs. JVM Kafka
 * gets the longest, because it is another process and starts cold.
 */
export const limitMs = (ms: number): number => ms * (shared !== undefined ? 10 : isTimedRun ? 1 : 3);

/** `ca` is the certificate that clients of the listener SECURE trust. */
type Body<Broker> = (broker: Broker, t: TestContext, ca: string) => Promise<void>;

export function testOnBoth(name: string, body: Body<AnyBroker>): void {
  if (shared === undefined) testOnSkarab(name, body);
  else test(name + JVM_SUFFIXES.together, (t) => body(new JvmBroker(shared), t, shared.ca));
}

/** Skarab injects the faults itself; JVM Kafka gets a proxy for the clients of this test. */
export function testWithFaults(name: string, body: Body<FaultyBroker>): void {
  if (shared === undefined) testOnSkarab(name, body);
  else testBehindProxy(name + JVM_SUFFIXES.together, body, shared);
}

/**
 * Like `testWithFaults`, for a test that changes the whole cluster. Such tests run last, one at a time, and see the
 * changes of earlier ones.
 */
export function testAlone(name: string, body: Body<FaultyBroker>): void {
  if (shared === undefined) testOnSkarab(name, body);
  else testBehindProxy(name + JVM_SUFFIXES.alone, body, shared);
}

function testOnSkarab(name: string, body: Body<FaultyBroker>): void {
  test(name, async (t) => {
    const { config, ca } = newBrokerConfig();
    await using broker = await startBroker({ config, listeners: LISTENERS });
    await body(broker, t, ca);
  });
}

function testBehindProxy(name: string, body: Body<FaultyBroker>, access: JvmAccess): void {
  test(name, async (t) => {
    await using broker = await FaultyJvmBroker.open(access);
    await body(broker, t, access.ca);
  });
}
