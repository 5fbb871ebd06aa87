import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ServiceEnvironment } from '@skarab/service';
import { serviceCode } from './console-properties.ts';

test('rejects security.protocol without its prefix, instead of connecting in plaintext', () => {
  const properties = new Map([['security.protocol', 'SASL_SSL']]);
  assert.throws(() => serviceCode.optionsOf(properties, { env: {} } as ServiceEnvironment), /the prefix client\./);
});
