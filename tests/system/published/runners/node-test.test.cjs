const assert = require('node:assert/strict');
const { test } = require('node:test');
const { VALUES, withKafkajs, withPlatformatic } = require('./round-trip.cjs');

const testing = require('@skarab/testing');

test('kafkajs', async () => assert.deepEqual(await withKafkajs(testing, require('kafkajs')), VALUES));
test('@platformatic/kafka', async () =>
  assert.deepEqual(await withPlatformatic(testing, require('@platformatic/kafka')), VALUES));
