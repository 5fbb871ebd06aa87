const testing = require('@skarab/testing');
const { VALUES, withKafkajs } = require('./round-trip.cjs');

// Jest cannot load @platformatic/kafka with require, because it consists of ECMAScript modules.
test('kafkajs', async () => expect(await withKafkajs(testing, require('kafkajs'))).toEqual(VALUES));
