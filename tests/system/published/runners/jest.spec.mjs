import * as platformatic from '@platformatic/kafka';
import * as testing from '@skarab/testing';
import kafkajs from 'kafkajs';
import roundTrip from './round-trip.cjs';

const { VALUES, withKafkajs, withPlatformatic } = roundTrip;

test('kafkajs', async () => expect(await withKafkajs(testing, kafkajs)).toEqual(VALUES));
test('@platformatic/kafka', async () => expect(await withPlatformatic(testing, platformatic)).toEqual(VALUES));
