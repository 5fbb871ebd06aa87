import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as platformatic from '@platformatic/kafka';
import * as testing from '@skarab/testing';
import kafkajs from 'kafkajs';
import { VALUES, withKafkajs, withPlatformatic } from './round-trip.cjs';

test('kafkajs', async () => assert.deepEqual(await withKafkajs(testing, kafkajs), VALUES));
test('@platformatic/kafka', async () => assert.deepEqual(await withPlatformatic(testing, platformatic), VALUES));
