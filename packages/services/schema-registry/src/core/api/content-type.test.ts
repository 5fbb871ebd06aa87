import assert from 'node:assert/strict';
import { test } from 'node:test';
import { acceptedType } from './content-type.ts';

test('responses have the type that the client prefers', () => {
  const [versioned, unversioned, json] = [
    'application/vnd.schemaregistry.v1+json',
    'application/vnd.schemaregistry+json',
    'application/json',
  ];

  const types: Record<string, string | undefined> = {
    '*/*': versioned,
    '*': versioned,
    'application/*': versioned,
    'text/html, image/gif, image/jpeg, *; q=.2, */*; q=.2': versioned,
    [json]: json,
    [`${json}; q=0.5, ${unversioned}; q=0.9, ${versioned}; q=0.1`]: unversioned,
    [`${versioned}, ${unversioned}, ${json}`]: versioned,
    [`text/plain, ${json}; q=0.1`]: json,
    [`${json}; q=0`]: undefined,
    'application/vnd.schemaregistry.v2+json': undefined,
    'text/*': undefined,
  };
  for (const [accept, expected] of Object.entries(types)) assert.equal(acceptedType(accept), expected, accept);
  for (const missing of [undefined, '']) assert.equal(acceptedType(missing), versioned);
});
