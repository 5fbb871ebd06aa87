import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Masks, maskJson, maskTest, maskTrace, mentionsMasked } from './masks.ts';

const testOf = (rule: string) => maskTest(new Masks([rule]).of('customers'));

test('each spelling of a mask that is accepted hides the field', () => {
  for (const rule of ['customers: email', 'customers :Email', 'cust*:*mail*', 'customers.*:$.a.email', '*:e_mail'])
    assert.ok(testOf(rule)('email'), rule);
  for (const rule of ['customers:email;b:c', 'customers:emails[*]', 'customers:/email', 'customers:a.', 'a|b:c'])
    assert.throws(() => testOf(rule), /TOPIC:NAME/, rule);
});

test('a mask finds flattened fields, and fields within strings', () => {
  const isMasked = testOf('customers:email');
  const value = { 'a.email': 1, a_email: 2, 'email.work': 3, after: '{"email":"4"}', emailed: true, note: 'no email' };
  assert.deepEqual(Object.values(JSON.parse(maskJson(JSON.stringify(value), isMasked))), [
    ...Array(4).fill('***'),
    true,
    'no email',
  ]);
  assert.ok(mentionsMasked('Struct{id=1,email=a@b}', isMasked));
  assert.ok(!mentionsMasked('Struct{id=1}', isMasked));
});

test('a mask hides a name however its words are joined', () => {
  for (const name of ['customerEmail', 'CustomerEMail', 'SMTPEmail', 'x-email', 'Work Email', 'emailAddress', 'email2'])
    assert.ok(testOf('customers:email')(name), name);
  for (const name of ['card-number', 'creditCardNumber']) assert.ok(testOf('customers:card_number')(name), name);
  assert.ok(!testOf('customers:id')('isValid'));
});

test('a stack trace keeps its frames, and the messages up to where they quote a masked field', () => {
  const quotes = ['{\n "id": 1,\n "email":\n "a@b"}', '<email kind="work">a@b</email>', '(email)=(a@b)'];
  for (const quote of quotes) {
    const trace = `Error: status 400: ${quote}\n    at send\nCaused by: timeout`;
    const masked = maskTrace(trace, testOf('customers:email'));
    assert.match(masked, /^Error: status 400: \(?\*{3}\n {4}at send\nCaused by: timeout$/);
  }
});

test('any character but a letter or a digit separates words, in names, in rules and within strings', () => {
  for (const sign of ':/@.#|+ -_$·')
    for (const [rule, name] of [
      ['email', `ns${sign}email`],
      ['email', `email${sign}work`],
      ['card_number', `card${sign}number`],
      ['card-number', `card${sign}number`],
    ] as const) {
      const isMasked = testOf(`customers:${rule}`);
      assert.ok(isMasked(name), `${rule} ${name}`);
      assert.ok(mentionsMasked(`cut off: {"${name}": "secret`, isMasked), `${rule} ${name}`);
    }
});

test('a rule for all fields below a name hides these, and no others', () => {
  const json = '{"id":1,"card":{"number":2},"card.cvv":3}';
  assert.equal(maskJson(json, testOf('customers:card.*')), '{"id":1,"card":"***","card.cvv":"***"}');
  assert.equal(maskTrace('Error: no disk', testOf('customers:$.card.*.*')), 'Error: no disk');
  for (const rule of ['*', '$.*', '*.*']) assert.ok(testOf(`customers:${rule}`)('id'), rule);
});
