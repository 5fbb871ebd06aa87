import assert from 'node:assert/strict';
import { test } from 'node:test';
import { missingDocstrings } from './docstrings.ts';
import { renderPage } from './page.ts';
import { publicApiOf } from './public-api.ts';

const DECLARATIONS = `
  interface Base {
    /** Ends it. */
    close(): void;
    port: number;
  }
  interface Unrelated { a: 1 }
  /**
   * A client.
   * @example
   * new Kafka();
   */
  declare class Client implements Base {
    #private;
    private constructor();
    close(): void; /** Ignored by editors. */
    send: (to: Unrelated) => void;
  }
  // Not a docstring.
  type RetryOptions = { retries: number };
  export { Client as Kafka, type RetryOptions };`;

test('reports exports, members, inherited members and entry points without documentation', () => {
  assert.deepEqual(missingDocstrings('@skarab/gateway', publicApiOf(DECLARATIONS)), [
    'Kafka.send has no docstring',
    'RetryOptions has no docstring',
    'RetryOptions.retries has no docstring',
    'Base.port has no docstring',
    'GatewayServer has no @example',
  ]);
});

test('in the adapter, the fields of data types need no docstring, but methods and options do', () => {
  assert.deepEqual(missingDocstrings('@skarab/kafkajs', publicApiOf(DECLARATIONS)), [
    'Kafka.send has no docstring',
    'RetryOptions has no docstring',
    'RetryOptions.retries has no docstring',
  ]);
});

test('reports a method of the streams DSL without an example', () => {
  const api = publicApiOf(DECLARATIONS.replace('Client as Kafka', 'Client as Stream'));
  assert.ok(missingDocstrings('@skarab/streams', api).includes('Stream.send has no @example'));
  assert.ok(!missingDocstrings('@skarab/gateway', api).includes('Stream.send has no @example'));
});

test('reports a library without entry points', () => {
  assert.match(missingDocstrings('@skarab/new', []).join(), /has no entry points/);
});

test('a page shows an export under its public name, with its example, members and bases', () => {
  const page = renderPage('@skarab/x', publicApiOf(DECLARATIONS));
  const section = [
    '### Kafka',
    '```ts\nclass Kafka implements Base\n```',
    'A client.',
    '```ts\nnew Kafka();\n```',
    '- `close(): void`: Ends it.\n- `send: (to: Unrelated) => void`',
    'See also [Base](#base).',
  ];
  assert.ok(page.includes(section.join('\n\n')), page);
  assert.match(page, /## Parts of exports\n.*### Base\n/s);
});
