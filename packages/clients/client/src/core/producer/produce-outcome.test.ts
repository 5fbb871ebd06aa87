import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorCode } from '@skarab/protocol';
import { outcomeOf } from './produce-outcome.ts';

test('splits a batch that is larger than the broker or a segment allows, unless it has a single record', () => {
  const context = { isOldest: true, isIdempotent: true, isTransactional: false, isForgotten: false };
  for (const errorCode of [ErrorCode.MESSAGE_TOO_LARGE, ErrorCode.RECORD_LIST_TOO_LARGE])
    assert.deepEqual(
      [2, 1].map((recordCount) => outcomeOf(errorCode, { ...context, recordCount })),
      ['split', 'failed'],
    );
});
