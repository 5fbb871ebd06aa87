import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  brokerConfigDef,
  brokerQuotaConfigDef,
  clientMetricsConfigDef,
  groupConfigDef,
  topicConfigDef,
} from '../resource-defs.ts';
import { brokerDocumentation, clientMetricsDocumentation, groupDocumentation, topicDocumentation } from './index.ts';

test('every configuration is documented in one short sentence', () => {
  const documented = [
    [topicDocumentation, topicConfigDef.keys],
    [brokerDocumentation, [...brokerConfigDef.keys, ...brokerQuotaConfigDef.keys]],
    [groupDocumentation, groupConfigDef.keys],
    [clientMetricsDocumentation, clientMetricsConfigDef.keys],
  ] as const;
  for (const [sentences, keys] of documented) {
    assert.deepEqual(Object.keys(sentences).sort(), keys.map((key) => key.name).sort());
    for (const [name, sentence] of Object.entries(sentences)) {
      assert.match(sentence, /^[A-Z][^\n]{10,138}\.$/, name);
      assert.doesNotMatch(sentence, /[.!?] [A-Z]/, name);
    }
  }
});
