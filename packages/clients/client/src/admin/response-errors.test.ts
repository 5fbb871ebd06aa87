import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode } from '@skarab/protocol';
import { errorIn } from './response-errors.ts';

test('an error without a message, or with an empty one, gets the default message', () => {
  for (const errorMessage of [null, ''])
    assert.match(errorIn({ errorCode: ErrorCode.GROUP_AUTHORIZATION_FAILED, errorMessage })!.message, /authorization/);
});
