import { createRequire } from 'node:module';
import * as platformatic from '@platformatic/kafka';
import * as testing from '@skarab/testing';
import kafkajs from 'kafkajs';
import { expect, test } from 'vitest';
import { VALUES, withKafkajs, withPlatformatic } from './round-trip.cjs';

const required = createRequire(import.meta.url)('@skarab/testing');

for (const [how, library] of Object.entries({ imported: testing, required })) {
  test(`kafkajs, ${how}`, async () => expect(await withKafkajs(library, kafkajs)).toEqual(VALUES));
  test(`@platformatic/kafka, ${how}`, async () =>
    expect(await withPlatformatic(library, platformatic)).toEqual(VALUES));
}
