/** The inputs of the benchmark. They are the same in each run. */
import { type Random, seededRandom } from '@skarab/base';
import type { Admin, Kafka, ProducerRecord } from '@skarab/client';
import type { Auction, Bid, Person } from '../../../harness/streams/topologies.ts';

export const PARTITIONS = 4;
const KEYS = 100_000;
/** Nexmark's proportions: of 50 events, one is a person, three are auctions, and the others are bids. */
const [EPOCH, PERSONS, AUCTIONS] = [50, 1, 3];
const EVENTS_PER_MS = 10;
const STATES = ['AZ', 'CA', 'ID', 'OR', 'WA', 'WY'];

type InputRecord = ProducerRecord<string, string>;

function lettersFrom(random: Random): (length: number) => string {
  const letters = Array.from({ length: 100_000 }, () => String.fromCharCode(97 + random.int(26))).join('');
  return (length) => {
    const start = random.int(letters.length - length);
    return letters.slice(start, start + length);
  };
}

/** Records of 100 bytes with 100,000 keys, in random order. */
export function* texts(topic: string, count: number): Generator<InputRecord> {
  const random = seededRandom(1);
  const letters = lettersFrom(random);
  for (let index = 0; index < count; index++) yield { topic, key: `key-${random.int(KEYS)}`, value: letters(100) };
}

/** Records of 1,000 bytes, each with a key of its own, in no order. */
export function* kilobytes(topic: string, count: number): Generator<InputRecord> {
  const letters = lettersFrom(seededRandom(2));
  for (let index = 0; index < count; index++)
    yield { topic, key: (Math.imul(index, 0x9e3779b1) >>> 0).toString(16).padStart(8, '0'), value: letters(992) };
}

/**
 * The events of Nexmark's auction site as JSON, 10,000 for each second of their time. Half of the bids are for a hot
 * auction, and three quarters are of a hot bidder. Persons have about 200 bytes, auctions 500 and bids 100. It yields
 * `count` events of the wanted kinds.
 */
export function* nexmark(
  prefix: string,
  kinds: 'bids' | 'persons and auctions',
  count: number,
): Generator<InputRecord> {
  const random = seededRandom(3);
  const letters = lettersFrom(random);
  const startMs = Math.floor(Date.now() / 3_600_000 - 1) * 3_600_000;
  const recent = (last: number, among: number, hotRatio: number): number =>
    random.int(hotRatio) > 0 ? last - (last % 100) : Math.max(0, last - random.int(among));

  for (let event = 0, left = count; left > 0; event++) {
    const [epoch, place] = [Math.floor(event / EPOCH), event % EPOCH];
    if (place >= PERSONS + AUCTIONS !== (kinds === 'bids')) continue;

    const timestamp = startMs + Math.floor(event / EVENTS_PER_MS);
    const record = (kind: string, key: number, value: Person | Auction | Bid): InputRecord => {
      return { topic: `${prefix}-${kind}`, key: String(key), value: JSON.stringify(value), timestamp };
    };
    left--;

    if (place < PERSONS) {
      const contact = { name: letters(12), email: letters(16), creditCard: letters(19), city: letters(8) };
      const state = STATES[random.int(STATES.length)]!;
      yield record('persons', epoch, { id: epoch, ...contact, state, dateTime: timestamp, extra: letters(30) });
    } else if (place < PERSONS + AUCTIONS) {
      const id = epoch * AUCTIONS + place - PERSONS;
      const item = { id, itemName: letters(20), description: letters(100), initialBid: 100, reserve: 1000 };
      const sale = { seller: recent(epoch, 1000, 4), category: 10 + random.int(5), extra: letters(220) };
      yield record('auctions', id, { ...item, dateTime: timestamp, expires: timestamp + 10_000, ...sale });
    } else {
      const [auction, bidder] = [recent(epoch * AUCTIONS, 100, 2), recent(epoch, 1000, 4)];
      yield record('bids', auction, {
        auction,
        bidder,
        price: random.int(1e8),
        dateTime: timestamp,
        extra: letters(16),
      });
    }
  }
}

export async function load(
  kafka: Kafka,
  admin: Admin,
  topics: readonly string[],
  records: Iterable<InputRecord>,
): Promise<void> {
  const configsOf = (name: string) => ({ 'cleanup.policy': name.endsWith('-changelog') ? 'compact' : 'delete' });
  await admin.createTopics(topics.map((name) => ({ name, partitions: PARTITIONS, configs: configsOf(name) })));
  await using producer = kafka.producer();
  for (const record of records) if (!producer.write(record)) await producer.drained();
  await producer.flush();
}
