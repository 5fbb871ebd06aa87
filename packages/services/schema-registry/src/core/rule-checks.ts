/**
 * Rejects rule sets that no client can run. Source: the entities Rule and RuleSet of Confluent's Java client, which has
 * the Apache licence.
 */
import { RULE_LISTS, type Rule, type RuleSet } from './registry-record.ts';
import { RestError } from './rest-error.ts';

const MAX_NAME_LENGTH = 256;
const MIGRATION_MODES = ['UPGRADE', 'DOWNGRADE', 'UPDOWN'];
const RECORD_MODES = ['WRITE', 'READ', 'WRITEREAD'];
const TITLES = { migrationRules: 'Migration', domainRules: 'Domain', encodingRules: 'Encoding' } as const;

/** @throws RestError 42210 for the first invalid rule. */
export function checkRules(ruleSet: RuleSet = {}): void {
  const names = new Set<string>();
  for (const list of RULE_LISTS)
    for (const rule of ruleSet[list] ?? []) {
      const ruleError = names.has(rule.name)
        ? `Found rule with duplicate name '${rule.name}'`
        : findRuleError(rule, list);
      if (ruleError !== undefined) throw new RestError(42210, ruleError);
      names.add(rule.name);
    }
}

function findRuleError(
  { name, type, mode = 'WRITEREAD', onSuccess, onFailure }: Rule,
  list: keyof typeof TITLES,
): string | undefined {
  if (name === '') return 'Empty rule name';
  if (name.length > MAX_NAME_LENGTH) return 'Rule name too long';
  if (!/^[\p{L}_]/u.test(name)) return `Illegal initial character in rule name: ${name}`;
  if (!/^[\p{L}\p{Nd}_-]+$/u.test(name)) return `Illegal character in rule name: ${name}`;
  if (type === undefined) return 'Missing rule type';
  const hasTwoActions = [onSuccess, onFailure].some((action) => action?.includes(','));
  if (hasTwoActions && mode !== 'WRITEREAD' && mode !== 'UPDOWN')
    return 'Multiple actions only valid with WRITEREAD and UPDOWN';
  const modes = list === 'migrationRules' ? MIGRATION_MODES : RECORD_MODES;
  return modes.includes(mode) ? undefined : `${TITLES[list]} rules can only be ${modes.join(', ')}`;
}
